package io.ringtail.engine.io;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Says to the kernel what will be done with memory, by madvise(2).
 *
 * <p>Whoever first touches a page stops until the kernel has put it in place. On a virtual machine that may take 10 µs
 * and more, and it is often an event loop that stops. Where the call is missing or refused, all is as it would be
 * without.
 */
public final class MemoryAdvice {
    static final long HUGE_PAGE_BYTES = 2 << 20;

    private static final int MADV_WILLNEED = 3;
    private static final int MADV_HUGEPAGE = 14;
    /** Since Linux 5.14. */
    private static final int MADV_POPULATE_READ = 22;

    private static final int MADV_POPULATE_WRITE = 23;

    /** The numbers above are those of Linux. Reads call this, and {@link LinuxCalls#call} would leave garbage. */
    private static final @Nullable MethodHandle MADVISE = LinuxCalls.find("madvise") == LinuxCalls.NONE
            ? null
            : CLibrary.find("madvise", FunctionDescriptor.of(
                    ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));

    private MemoryAdvice() {}

    /**
     * Asks for pages of 2 MiB where whole ones lie in {@code [address, address + size)}. A large page takes little more
     * than a small one, most of it to be zeroed. Where ARM64 has small pages of 16 or 64 KiB, nothing is asked for: a
     * large page has 32 or 512 MiB there, which would break the limit of memory.
     *
     * @return whether there are any, and the system agreed
     */
    static boolean useHugePages(long address, long size) {
        long from = (address + HUGE_PAGE_BYTES - 1) & -HUGE_PAGE_BYTES;
        long bytes = (address + size & -HUGE_PAGE_BYTES) - from;
        return bytes > 0 && PageSize.BYTES == PageSize.SMALLEST_BYTES && advise(from, bytes, MADV_HUGEPAGE);
    }

    /**
     * Puts the pages of a mapped file in place that hold {@code [address, address + size)}, {@code address} being where
     * one begins. All at once that takes a twentieth of what touching one after the other does. Those that are not in
     * memory are read from the disk first.
     *
     * @return whether they are in place
     */
    public static boolean mapNow(long address, long size) {
        return advise(address, size, MADV_POPULATE_READ);
    }

    /**
     * Puts the pages of anonymous memory in place that hold {@code [address, address + size)}. Their content stays.
     *
     * @return whether there are any, and they are in place
     */
    public static boolean supplyNow(long address, long size) {
        long from = address & -PageSize.BYTES;
        return size > 0 && advise(from, address + size - from, MADV_POPULATE_WRITE);
    }

    /**
     * Starts to read the pages of a mapped file that hold {@code [address, address + size)}, and no others. {@code
     * address} is where one begins. Does not wait for the disk.
     */
    public static boolean readSoon(long address, long size) {
        return advise(address, size, MADV_WILLNEED);
    }

    private static boolean advise(long address, long size, int advice) {
        try {
            return MADVISE != null && (int) MADVISE.invokeExact(address, size, advice) == 0;
        } catch (Throwable e) {
            throw new AssertionError("a call of madvise", e);
        }
    }
}
