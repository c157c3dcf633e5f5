package io.ringtail.server.command;

/**
 * The settings that commands of single types depend on.
 *
 * @param sparseBytesMax of a HyperLogLog in its sparse form
 * @param trimmedTogether entries of a stream that an approximate trim removes as one
 * @param dumpsNarrow whether {@code DUMP} writes the back lengths of listpacks as Redis 8.8 does
 * @param idmpSeconds how long a stream remembers a message, unless the stream has a window of its own
 * @param idmpSize how many messages of each producer such a stream remembers
 * @param showsAsRedis8 whether {@code XINFO} always has the fields of Redis 8.8. Older clients read it by position
 */
public record TypeSettings(
        long sparseBytesMax, long trimmedTogether, boolean dumpsNarrow, long idmpSeconds, long idmpSize,
        boolean showsAsRedis8) {
    public static final TypeSettings USUAL = new TypeSettings(3000, 100, false, 100, 100, true);
}
