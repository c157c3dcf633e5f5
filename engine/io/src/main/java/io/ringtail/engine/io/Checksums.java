package io.ringtail.engine.io;

import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.CRC32C;

/** The checksum that all files have, CRC32C. Pure. */
public final class Checksums {
    private Checksums() {}

    public static int of(byte[] bytes, int offset, int size) {
        return of(new CRC32C(), bytes, offset, size);
    }

    /** The same for a caller that keeps a {@link CRC32C}, so that nothing is allocated. */
    public static int of(CRC32C reused, byte[] bytes, int offset, int size) {
        reused.reset();
        reused.update(bytes, offset, size);
        return (int) reused.getValue();
    }

    /** Throws if two checksums differ, in the same words for every file. */
    public static void require(String what, int stored, int computed, Path file, long offset)
            throws CorruptionException {
        if (stored != computed) {
            String why = String.format(Locale.ROOT, "%s has CRC32C %08x, its bytes give %08x", what, stored, computed);
            throw new CorruptionException(file, offset, why);
        }
    }
}
