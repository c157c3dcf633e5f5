package io.ringtail.engine.io;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Memory from malloc(3). An arena of the JDK zeroes what it allocates, and so touches all of it; this takes up room
 * only where it is written.
 *
 * <p>Safe for concurrent use. Who allocates memory frees it, once.
 */
final class CHeap {
    private static final @Nullable MethodHandle MALLOC =
            CLibrary.find("malloc", FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_LONG));
    private static final @Nullable MethodHandle FREE = CLibrary.find("free", FunctionDescriptor.ofVoid(ValueLayout.ADDRESS));

    private CHeap() {}

    /** Whether memory can be had here. */
    static boolean isPossible() {
        return MALLOC != null && FREE != null;
    }

    /** Memory whose content is undefined. */
    @SuppressWarnings("restricted")
    static MemorySegment allocate(long size) {
        MethodHandle malloc = MALLOC;
        if (malloc == null) {
            throw new IllegalStateException("there is no malloc");
        }
        MemorySegment memory;
        try {
            memory = (MemorySegment) malloc.invokeExact(size);
        } catch (Throwable e) {
            throw new AssertionError("malloc", e);
        }
        if (memory.address() == 0) {
            throw new OutOfMemoryError("the system has no " + size + " bytes");
        }
        return memory.reinterpret(size);
    }

    static void free(MemorySegment memory) {
        MethodHandle free = FREE;
        if (free == null) {
            throw new IllegalStateException("there is no free");
        }
        try {
            free.invokeExact(memory);
        } catch (Throwable e) {
            throw new AssertionError("free", e);
        }
    }
}
