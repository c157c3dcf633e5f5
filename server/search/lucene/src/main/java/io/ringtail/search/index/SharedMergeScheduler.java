package io.ringtail.search.index;

import io.ringtail.search.vector.SegmentLayout;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeRateLimiter;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.RateLimitedIndexOutput;
import org.jspecify.annotations.Nullable;

/**
 * Runs the merges of one writer in the one merge thread of the node. A graph may occupy that thread for minutes, while
 * each refresh adds a segment. So a brief merge that would wait behind a long one runs in the caller's thread.
 *
 * <p>Safe for concurrent use. Its lock is taken before the writer's.
 */
final class SharedMergeScheduler extends MergeScheduler {
    private record Job(MergeSource source, MergePolicy.OneMerge merge, boolean isLong) {}

    private final SharedResources resources;

    /** Jobs that were taken from the writer and have not begun. Guarded by {@code this}. */
    private final Set<Job> waiting = new HashSet<>();

    private final AtomicInteger unfinished = new AtomicInteger();
    private final AtomicBoolean hasMerged = new AtomicBoolean();
    private volatile @Nullable Throwable failure;

    /** Guarded by {@code this}. */
    private boolean isAbandoned;

    SharedMergeScheduler(SharedResources resources) {
        this.resources = resources;
    }

    @Override
    public void merge(MergeSource source, MergeTrigger trigger) {
        for (Job job = nextJob(source); job != null; job = nextJob(source)) {
            Job taken = job;
            if (!taken.isLong() && resources.longMerges().get() > 0) {
                run(taken);
            } else {
                resources.mergeThread().execute(() -> run(taken));
            }
        }
    }

    /** Lucene notices that a merge is aborted only where a rate limiter counts its output. This one never pauses. */
    @Override
    public Directory wrapForMerge(MergePolicy.OneMerge merge, Directory directory) {
        MergeRateLimiter limiter = new MergeRateLimiter(merge.getMergeProgress());
        return new FilterDirectory(directory) {
            @Override
            public IndexOutput createOutput(String name, IOContext context) throws IOException {
                return new RateLimitedIndexOutput(limiter, in.createOutput(name, context));
            }
        };
    }

    /** Whether a merge has ended since the last call. */
    boolean takeHasMerged() {
        return hasMerged.getAndSet(false);
    }

    boolean isIdle() {
        return unfinished.get() == 0 && !hasMerged.get();
    }

    /** Why a merge has failed, or null. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    /** Gives back the merges that have not begun. Otherwise closing the writer would wait for other indexes' merges. */
    synchronized void abandon() {
        isAbandoned = true;
        for (Job job : waiting) {
            job.source().onMergeFinished(job.merge());
            finish(job);
        }
        waiting.clear();
    }

    private synchronized @Nullable Job nextJob(MergeSource source) {
        MergePolicy.OneMerge merge = isAbandoned || failure != null ? null : source.getNextMerge();
        if (merge == null) {
            return null;
        }
        Job job = new Job(source, merge, !SegmentLayout.isBrief(merge));
        waiting.add(job);
        unfinished.incrementAndGet();
        resources.longMerges().addAndGet(job.isLong() ? 1 : 0);
        return job;
    }

    private synchronized boolean begin(Job job) {
        return waiting.remove(job);
    }

    private void run(Job job) {
        if (!begin(job)) {
            return;
        }
        try {
            try {
                job.source().merge(job.merge());
                hasMerged.set(true);
            } finally {
                finish(job);
            }
            // The end of one merge may have made the next one due.
            merge(job.source(), MergeTrigger.MERGE_FINISHED);
        } catch (IOException | RuntimeException | AssertionError | InternalError | OutOfMemoryError e) {
            failure = e;
        }
    }

    private void finish(Job job) {
        resources.longMerges().addAndGet(job.isLong() ? -1 : 0);
        unfinished.decrementAndGet();
    }
}
