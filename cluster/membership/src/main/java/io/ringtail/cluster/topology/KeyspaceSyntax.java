package io.ringtail.cluster.topology;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/**
 * A keyspace as people write it in the configuration, after the word {@code keyspace}:
 *
 * <pre>
 *   cart: replication-factor 5 quorum sloppy read-consistency ONE write-consistency QUORUM
 *   user: replication-factor dc1:3,dc2:2 read-consistency LOCAL_QUORUM conflict siblings
 * </pre>
 *
 * The first word is the prefix, as it stands ({@code ""} for the empty one); pairs of a name and a value follow in any
 * order, each name at most once. What is not said is as in the keyspace of all other keys. A prefix with blanks in it
 * cannot be written so. Pure functions.
 */
public final class KeyspaceSyntax {
    static final String EMPTY_PREFIX = "\"\"";

    private KeyspaceSyntax() {}

    /**
     * Reads one.
     *
     * @param defaults for what is not said
     * @throws IllegalArgumentException naming the word that is wrong
     */
    public static Keyspace parse(String text, Keyspace defaults) {
        String prefix = prefix(text);
        String[] words = text.strip().split("\\s+", -1);
        Replication replication = defaults.replication();
        ConsistencyLevel readLevel = defaults.readLevel();
        ConsistencyLevel writeLevel = defaults.writeLevel();
        boolean sloppy = defaults.sloppy();
        ConflictPolicy conflict = defaults.conflict();
        List<String> home = defaults.home();
        // A quota is for one keyspace, so no other keyspace inherits it.
        long quotaBytes = prefix.equals(defaults.prefix()) ? defaults.quotaBytes() : 0;
        String size = null;
        String policy = null;
        Set<String> seen = new HashSet<>();
        String where = "keyspace " + words[0] + ": ";
        for (int i = 1; i < words.length; i += 2) {
            String name = words[i].toLowerCase(Locale.ROOT);
            if (i + 1 == words.length) {
                throw new IllegalArgumentException(where + "'" + words[i] + "' without a value");
            }
            if (!seen.add(name)) {
                throw new IllegalArgumentException(where + "'" + words[i] + "' is there twice");
            }
            String value = words[i + 1];
            switch (name) {
                case "replication-factor" -> replication = read(where + name + " ", value, Replication::parse);
                case "quorum" -> sloppy = sloppy(words[0], value);
                case "read-consistency" -> readLevel = read(where, value, ConsistencyLevel::of);
                case "write-consistency" -> writeLevel = read(where, value, ConsistencyLevel::of);
                case "home" -> home = value.equals(EMPTY_PREFIX) ? List.of() : List.of(value.split(",", -1));
                case "maxmemory" -> size = value;
                case "maxmemory-policy" -> policy = value;
                case "quota" -> quotaBytes = Eviction.bytes(name, value);
                case "conflict" -> conflict = read(where, value, ConflictPolicy::of);
                default ->
                    throw new IllegalArgumentException(where + "'" + words[i]
                            + "' is none of replication-factor quorum read-consistency write-consistency conflict"
                            + " maxmemory maxmemory-policy quota home");
            }
        }
        // No keyspace becomes a cache because another one is.
        Eviction eviction = (prefix.equals(defaults.prefix()) ? defaults.eviction() : Eviction.NONE).with(size, policy);
        return new Keyspace(prefix, replication, readLevel, writeLevel, sloppy, conflict, eviction, quotaBytes, home);
    }

    /** Reads only the prefix. */
    public static String prefix(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("keyspace without a prefix");
        }
        String first = text.strip().split("\\s+", 2)[0];
        return first.equals(EMPTY_PREFIX) ? "" : first;
    }

    private static boolean sloppy(String prefix, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "sloppy" -> true;
            case "strict" -> false;
            default -> throw new IllegalArgumentException("keyspace " + prefix + ": quorum '" + value + "', must be strict or sloppy");
        };
    }

    /** @param where begins the text of a failure, which names the keyspace */
    private static <T> T read(String where, String value, Function<String, T> reader) {
        try {
            return reader.apply(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(where + e.getMessage(), e);
        }
    }
}
