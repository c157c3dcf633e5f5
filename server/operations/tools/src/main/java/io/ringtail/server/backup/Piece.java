package io.ringtail.server.backup;

import io.ringtail.server.command.backup.BackupFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object with the bytes {@code [from, to)} of a {@link BackupFile}. Immutable.
 *
 * <ol>
 *   <li>The name says which bytes a piece has. So a listing tells what is left to upload, and an upload that arrives
 *       late or twice does no harm.
 *   <li>A file is divided into chunks of {@link #CHUNK_BYTES}, and a piece lies within one chunk. A table has one piece
 *       for each chunk. A segment that was followed has many, and they may overlap.
 * </ol>
 *
 * <p>A multipart upload was rejected: it cannot be read before it ends, and its remains cost money without being seen.
 */
record Piece(String file, long from, long to) implements Comparable<Piece> {
    static final int CHUNK_BYTES = 8 << 20;
    static final String FOLDER = "files/";

    /** The pieces of a chunk are merged when there are so many. A restore needs a request for each. */
    static final int PER_CHUNK_MAX = 64;

    private static final Pattern NAME =
            Pattern.compile(FOLDER + "(" + BackupFile.NAME_PATTERN + ")/(\\d{15})-(\\d{15})");
    private static final Comparator<Piece> ORDER =
            Comparator.comparing(Piece::file).thenComparingLong(Piece::from).thenComparingLong(Piece::to);

    /** A piece in an archive class can be read only while the bucket's owner has it restored. */
    record Listing(List<Piece> readable, List<Piece> archived) {}

    /** The pieces whose names begin with a prefix. Other objects are not ours, and are left alone. */
    static Listing list(Bucket bucket, String prefix) throws IOException {
        Listing listing = new Listing(new ArrayList<>(), new ArrayList<>());
        for (Bucket.Listed object : bucket.list(prefix)) {
            Matcher parts = NAME.matcher(object.name());
            if (parts.matches()) {
                (object.isArchived() ? listing.archived : listing.readable)
                        .add(new Piece(parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))));
            }
        }
        return listing;
    }

    /** Of some pieces of one file, the one that has the byte at an offset and reaches farthest. */
    static @Nullable Piece at(Collection<Piece> pieces, long offset) {
        return pieces.stream()
                .filter(piece -> piece.from <= offset && offset < piece.to)
                .max(Comparator.comparingLong(Piece::to))
                .orElse(null);
    }

    /**
     * What to upload so that the bucket has all of this piece, which begins a chunk; null if nothing is lacking.
     *
     * @param present the pieces of the chunk, in order
     */
    @Nullable
    Piece lackingIn(List<Piece> present) {
        long start = from;
        for (Piece piece = at(present, start); piece != null; piece = at(present, start)) {
            start = piece.to;
        }
        if (start >= to) {
            return null;
        }
        if (present.size() >= PER_CHUNK_MAX) {
            // A piece is uploaded again only as part of one that is twice as large, as in size-tiered compaction.
            for (Piece piece : present) {
                if (piece.to - piece.from <= to - piece.to) {
                    start = Math.min(start, piece.from);
                }
            }
        }
        return new Piece(file, start, to);
    }

    /** Whether another piece of the same file has no byte that this one lacks. */
    boolean covers(Piece other) {
        return from <= other.from && other.to <= to;
    }

    static String folder(String file) {
        return FOLDER + file + "/";
    }

    /** How the names of the pieces that begin at an offset begin. */
    static String prefix(String file, long from) {
        return folder(file) + String.format(Locale.ROOT, "%015d-", from);
    }

    String name() {
        return prefix(file, from) + String.format(Locale.ROOT, "%015d", to);
    }

    @Override
    public int compareTo(Piece other) {
        return ORDER.compare(this, other);
    }
}
