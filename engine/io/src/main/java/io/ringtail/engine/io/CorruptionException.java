package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.Path;

/** Bytes on disk that are not what was written. Always says which file and where. */
public final class CorruptionException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;
    private final long offset;
    private final boolean isNewerFormat;

    public CorruptionException(Path file, long offset, String what) {
        this(file, offset, what, false);
    }

    private CorruptionException(Path file, long offset, String what, boolean isNewerFormat) {
        super(file + " at offset " + offset + ": " + what);
        this.file = file;
        this.offset = offset;
        this.isNewerFormat = isNewerFormat;
    }

    /** For a whole file that a newer version of this program has written. */
    static CorruptionException newerFormat(Path file, long offset, String what) {
        return new CorruptionException(file, offset, what, true);
    }

    public Path file() {
        return file;
    }

    public long offset() {
        return offset;
    }

    /** Whether nothing is damaged: a newer version of this program can read the file. */
    public boolean isNewerFormat() {
        return isNewerFormat;
    }
}
