package io.ringtail.engine.compaction;

import io.ringtail.engine.compaction.SlicePlan.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Lets several threads share one flush or compaction, each for a range of the ring (RocksDB's subcompactions). The
 * ranges are independent, because the records of a collection have one token. Immutable.
 *
 * @param threads null if the caller does all the work
 * @param countMax of threads, with the caller's
 */
public record Shares(@Nullable ThreadFactory threads, int countMax) {

    public static final Shares NONE = new Shares(null, 1);

    /** Each share writes tables of its own, which are not to be tiny. */
    private static final long BYTES_MIN = 16 << 20;

    /** Unsigned; both ends are inclusive. */
    record Range(long fromToken, long throughToken) {}

    interface Work {
        void run(int index) throws IOException;
    }

    private int countFor(long bytes) {
        return threads == null ? 1 : Integer.highestOneBit(Math.clamp(bytes / BYTES_MIN, 1, countMax));
    }

    /** Equal ranges, whose ends are those of a {@link SlicePlan}. */
    List<Range> ofRing(long bytes) {
        int count = countFor(bytes);
        long width = count == 1 ? 0 : 1L << Long.SIZE - Integer.numberOfTrailingZeros(count);
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ranges.add(new Range(i * width, (i + 1) * width - 1));
        }
        return ranges;
    }

    /** Runs of whole slices, with about equal bytes. Together they cover the ring. */
    List<Range> of(List<Slice> plan) {
        long total = plan.stream().mapToLong(Slice::bytes).sum();
        int count = countFor(total);
        List<Range> ranges = new ArrayList<>();
        long from = 0;
        long before = 0;
        for (Slice slice : plan) {
            if (before > 0 && before < total && before * count >= total * (ranges.size() + 1)) {
                ranges.add(new Range(from, slice.start() - 1));
                from = slice.start();
            }
            before += slice.bytes();
        }
        ranges.add(new Range(from, -1));
        return ranges;
    }

    /** Returns when all shares have ended, also if one has failed. New threads have the caller's priority. */
    void run(int count, Work work) throws IOException {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int index = count - 1; index >= 0; index--) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            Runnable share = shareOf(work, index, ended);
            all.add(ended);
            if (index == 0 || !start(share)) {
                share.run();
            }
        }
        try {
            CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).join();
        } catch (CompletionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw e;
            }
        }
    }

    private static Runnable shareOf(Work work, int index, CompletableFuture<Void> ended) {
        return () -> {
            try {
                work.run(index);
                ended.complete(null);
            } catch (IOException | RuntimeException | Error e) {
                ended.completeExceptionally(e);
            }
        };
    }

    /** False if the system has no more threads. */
    private boolean start(Runnable share) {
        if (threads == null) {
            return false;
        }
        try {
            Thread thread = threads.newThread(share);
            thread.setName("store-share");
            thread.start();
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
