package io.ringtail.engine.io;

import java.lang.invoke.MethodHandles;

/**
 * The system calls that the engine makes without the JDK. The JVM needs some milliseconds to find them. Safe for
 * concurrent use.
 */
public final class SystemCalls {
    private static final int EINVAL = 22;

    private SystemCalls() {}

    /**
     * Whether a filter, such as that of a systemd unit, keeps {@code mincore} or {@code setpriority} from the kernel.
     * The kernel itself calls the first argument of this probe invalid.
     */
    public static boolean isForbidden(String name) {
        long function = LinuxCalls.find(name);
        int result = function == LinuxCalls.NONE ? 0 : LinuxCalls.call(function, -1, 0, 0, 0);
        return result < 0 && result != -EINVAL;
    }

    /**
     * Finds all of them now. Without this, the first call of each finds it. A thread that needs one of them meanwhile
     * waits.
     */
    public static void find() {
        MethodHandles.Lookup here = MethodHandles.lookup();
        try {
            for (Class<?> caller : new Class<?>[] {NativeFiles.class, MemoryAdvice.class, ThreadNice.class}) {
                Class<?> ignored = here.ensureInitialized(caller);
            }
        } catch (IllegalAccessException e) {
            throw new AssertionError("these classes are in this package", e);
        }
    }
}
