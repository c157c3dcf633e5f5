package io.ringtail.engine.io;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;

/**
 * Turns a failed read of a mapped file into an exception that names the place. Such a read fails when the disk has a
 * bad sector, or when somebody has truncated the file.
 *
 * <p>The system sends SIGBUS to the process. The JVM continues after the read, whose result is arbitrary, and the
 * thread throws an {@link InternalError} <em>some time later</em>, at its next safepoint. That may be in code that has
 * nothing to do with the read. So mapped files are read as follows, and nothing that was read is used, neither for a
 * reply nor to find the next place to read, before {@link #deliver}:
 *
 * <pre>
 *   try {
 *       try {
 *           return …read…;
 *       } finally {
 *           MappedFaults.deliver();
 *       }
 *   } catch (InternalError e) {
 *       throw MappedFaults.unreadable(path, offset, e);
 *   }
 * </pre>
 *
 * Safe for concurrent use.
 */
public final class MappedFaults {
    private static final VarHandle TURNS;

    /**
     * Two. Read anew in each turn, so that the compiler does not unroll the loop, and leaves its safepoint in place.
     */
    @SuppressWarnings({"unused", "FieldCanBeFinal"})
    private static int turns = 2;

    static {
        try {
            TURNS = MethodHandles.lookup().findStaticVarHandle(MappedFaults.class, "turns", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private MappedFaults() {}

    /**
     * Throws the {@link InternalError} that is due when this thread has just read what cannot be read. Costs about a
     * nanosecond.
     */
    public static void deliver() {
        int turn = 0;
        while (turn < (int) TURNS.getOpaque()) {
            turn++;
        }
    }

    /**
     * What to throw in the error's place.
     *
     * @throws InternalError {@code error}, when it is about something else
     */
    public static CorruptionException unreadable(Path file, long offset, InternalError error) {
        if (!String.valueOf(error.getMessage()).contains("unsafe memory access")) {
            throw error;
        }
        CorruptionException unreadable =
                new CorruptionException(file, offset, "unreadable, the disk fails there or the file has been cut");
        unreadable.initCause(error);
        return unreadable;
    }
}
