package io.ringtail.engine.io;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Calls functions of the C library whose arguments mean something on Linux, and something else or nothing elsewhere.
 *
 * <p>All functions are called as if they took five longs and returned one. The JVM generates code for each type of
 * function that it calls, which takes some 10 ms of a start. Linux passes integers and addresses in registers of 64
 * bits. A function ignores the registers for which it has no argument, and the upper half of a register with an int.
 *
 * <p>Safe for concurrent use.
 */
final class LinuxCalls {
    /** The error of a function that does not exist. */
    static final int ENOSYS = 38;

    /** Stands for the address of a function that does not exist. */
    static final long NONE = 0;

    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final @Nullable MethodHandle CALL = link();

    private static final int O_CLOEXEC = 0x80000;
    private static final long OPEN = find("open");
    private static final long CLOSE = find("close");

    private LinuxCalls() {}

    @SuppressWarnings("restricted") // where it is denied, callers do without
    private static @Nullable MethodHandle link() {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return null;
        }
        try {
            ValueLayout number = ValueLayout.JAVA_LONG;
            return Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(number, number, number, number, number, number),
                            Linker.Option.captureCallState("errno"));
        } catch (UnsupportedOperationException | IllegalCallerException e) {
            return null;
        }
    }

    /**
     * The address of the function of that name, for {@link #call}; {@link #NONE} if there is none. The function has to
     * return an int, and to set errno if it returns -1.
     */
    static long find(String name) {
        return CALL == null
                ? NONE
                : Linker.nativeLinker().defaultLookup().find(name).map(MemorySegment::address).orElse(NONE);
    }

    /**
     * Calls a function. Arguments that it does not have are 0.
     *
     * @return what the function returned, or its error inverted: {@code -}{@link #ENOSYS} where there is none, on other
     *     systems, and in a JVM that denies native access
     */
    static int call(long function, long first, long second, long third, long fourth) {
        return call(function, first, second, third, fourth, 0);
    }

    static int call(long function, long first, long second, long third, long fourth, long fifth) {
        if (CALL == null || function == NONE) {
            return -ENOSYS;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            MemorySegment address = MemorySegment.ofAddress(function);
            int result = (int) (long) CALL.invokeExact(address, state, first, second, third, fourth, fifth);
            return result == -1 ? -errorOf(state) : result;
        } catch (Throwable e) {
            throw new AssertionError("a call of the C library", e);
        }
    }

    /**
     * Opens a file for one call that takes its descriptor and writes nothing through it.
     *
     * @return as {@link #call} does, of the opening if that has failed
     */
    static int callOnFile(Path file, int openFlags, long function, long second, long third, long fourth) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = call(OPEN, arena.allocateFrom(file.toString()).address(), openFlags | O_CLOEXEC, 0, 0);
            if (descriptor < 0) {
                return descriptor;
            }
            int result = call(function, descriptor, second, third, fourth);
            int ignored = call(CLOSE, descriptor, 0, 0, 0);
            return result;
        }
    }

    private static int errorOf(MemorySegment state) {
        return state.get(ValueLayout.JAVA_INT, STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno")));
    }
}
