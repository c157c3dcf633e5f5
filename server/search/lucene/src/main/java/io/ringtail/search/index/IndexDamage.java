package io.ringtail.search.index;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.IndexFormatTooNewException;
import org.apache.lucene.index.IndexFormatTooOldException;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;

/** Tells damaged files from other failures, such as a full disk. It has no state. */
public final class IndexDamage {
    /** Lucene wraps a failure a few times at most. */
    private static final int CAUSES_MAX = 16;

    private IndexDamage() {}

    /** Whether a failure of an index comes from damaged or missing files, and not from a full or failing disk. */
    public static boolean isDamage(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof CorruptIndexException
                    || cause instanceof IndexFormatTooOldException
                    || cause instanceof IndexFormatTooNewException
                    || cause instanceof EOFException
                    || cause instanceof NoSuchFileException
                    || cause instanceof FileNotFoundException) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /**
     * Whether a failure is of a kind that wrong bytes cause. Lucene verifies no checksum while it searches, so it
     * decodes such bytes into offsets and sizes that make no sense.
     */
    static boolean isSuspicious(Throwable failure) {
        return failure instanceof IndexOutOfBoundsException
                || failure instanceof IllegalArgumentException
                || failure instanceof IllegalStateException
                || failure instanceof NegativeArraySizeException
                || failure instanceof NullPointerException
                || failure instanceof ArithmeticException
                || failure instanceof AssertionError
                || failure instanceof InternalError;
    }

    /** Reads all files, and throws a CorruptIndexException if a checksum is wrong or a mapped file has shrunk. */
    static void verify(IndexReader reader) throws IOException {
        for (LeafReaderContext segment : reader.leaves()) {
            try {
                segment.reader().checkIntegrity();
            } catch (InternalError unreadable) {
                throw new CorruptIndexException(
                        "a mapped file cannot be read", segment.reader().toString(), unreadable);
            }
        }
    }
}
