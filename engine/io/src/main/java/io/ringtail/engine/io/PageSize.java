package io.ringtail.engine.io;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** The size of the system's pages of memory: 4 KiB on x86-64, and 4, 16 or 64 KiB on ARM64. Immutable. */
public final class PageSize {
    /** The smallest size. It is assumed in a JVM that denies native access. */
    public static final int SMALLEST_BYTES = 4096;

    public static final int BYTES = ask();

    private PageSize() {}

    private static int ask() {
        MethodHandle getpagesize = CLibrary.find("getpagesize", FunctionDescriptor.of(ValueLayout.JAVA_INT));
        try {
            return getpagesize == null ? SMALLEST_BYTES : (int) getpagesize.invokeExact();
        } catch (Throwable e) {
            throw new AssertionError("getpagesize", e);
        }
    }
}
