package io.ringtail.engine.io;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Makes {@link Region}s, of one of two implementations. Chronicle Bytes is used where it is on the class path and the
 * JVM was started with the options that it needs, as servers are. Elsewhere, in programs that embed a node, the JDK's
 * {@link MemorySegment} is used, which needs no options. {@code -Dringtail.region=chronicle} and
 * {@code -Dringtail.region=segment} override that choice. A process uses only one of the two, so that the JIT sees one
 * implementation.
 *
 * <p>Safe for concurrent use.
 */
public final class Regions {
    private static final boolean SEGMENT = isSegment(System.getProperty("ringtail.region"));

    private Regions() {}

    private static boolean isSegment(@Nullable String wanted) {
        return wanted == null ? !hasChronicle() : wanted.equals("segment");
    }

    /**
     * Whether Chronicle Bytes is on the class path, and the JVM was started with the options that Chronicle does not
     * work without.
     */
    private static boolean hasChronicle() {
        Module java = Object.class.getModule();
        Module here = Regions.class.getModule();
        return java.isExported("sun.nio.ch", here)
                && java.isExported("jdk.internal.ref", here)
                && java.isOpen("java.lang.reflect", here)
                && Regions.class.getResource("/net/openhft/chronicle/bytes/BytesStore.class") != null;
    }

    /**
     * Anonymous memory that takes up room only where it has been touched, 2 MiB at a time if it is large. Its content
     * is undefined.
     */
    public static Region allocate(long size) {
        return allocate(size, 0);
    }

    /** The same, with more bytes behind it that will seldom be touched. */
    public static Region allocate(long size, long spareBytes) {
        return SEGMENT ? SegmentRegion.allocate(size, spareBytes) : ChronicleRegion.allocate(size, spareBytes);
    }

    /**
     * A file's first {@code size} bytes, read-only. Closing the region unmaps them for certain, at a cost of some 50
     * µs.
     */
    @SuppressWarnings("MustBeClosedChecker") // the region owns the arena
    public static Region map(FileChannel file, long size) throws IOException {
        Arena arena = Arena.ofShared();
        try {
            MemorySegment segment = file.map(FileChannel.MapMode.READ_ONLY, 0, size, arena);
            return SEGMENT
                    ? new SegmentRegion(segment, arena::close)
                    : new ChronicleRegion(segment.address(), size, arena::close);
        } catch (IOException | RuntimeException e) {
            arena.close();
            throw e;
        }
    }
}
