package io.ringtail.engine.io;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Objects;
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

    /** Memory whose content is undefined. Only where that {@linkplain #isPossible is possible}. */
    @SuppressWarnings("restricted")
    static MemorySegment allocate(long size) {
        MemorySegment memory;
        try {
            memory = (MemorySegment) Objects.requireNonNull(MALLOC).invokeExact(size);
        } catch (Throwable e) {
            throw new AssertionError("malloc", e);
        }
        if (memory.address() == 0) {
            throw new OutOfMemoryError("the system has no " + size + " bytes");
        }
        return memory.reinterpret(size);
    }

    static void free(MemorySegment memory) {
        try {
            Objects.requireNonNull(FREE).invokeExact(memory);
        } catch (Throwable e) {
            throw new AssertionError("free", e);
        }
    }
}
