package io.ringtail.search.index;

import io.ringtail.search.vector.SegmentLayout;
import io.ringtail.search.vector.VectorField;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.Directory;
import org.jspecify.annotations.Nullable;

/**
 * The Lucene writer of one index. It is opened by the first change and closed again when the index is idle, because an
 * open writer keeps buffers and readers on the heap. Confined to the indexer.
 */
final class LazyWriter {
    /** Lucene refuses a larger buffer. */
    private static final double BUFFER_MEGABYTES_MAX = 1900;

    private record Open(IndexWriter writer, SharedMergeScheduler merges) {}

    private final Directory directory;
    private final List<VectorField> vectorFields;
    private final SharedResources resources;
    private @Nullable Open open;

    LazyWriter(Directory directory, List<VectorField> vectorFields, SharedResources resources) {
        this.directory = directory;
        this.vectorFields = vectorFields;
        this.resources = resources;
    }

    /** Opens the writer if it is closed. */
    IndexWriter get() throws IOException {
        if (open == null) {
            SharedMergeScheduler merges = new SharedMergeScheduler(resources);
            // Documents bring their own token streams, so there is no analyzer. The shared budget spills the buffer.
            IndexWriterConfig config = new IndexWriterConfig(null)
                    .setRAMBufferSizeMB(Math.clamp(resources.buffers().bytesMax() >> 20, 1, BUFFER_MEGABYTES_MAX))
                    .setMergeScheduler(merges)
                    .setCommitOnClose(false);
            SegmentLayout.configure(config, vectorFields, resources.mergeBytes());
            open = new Open(new IndexWriter(directory, config), merges);
        }
        return open.writer();
    }

    /** Why a merge or the writer has failed, or null. */
    @Nullable
    Throwable failure() {
        if (open == null) {
            return null;
        }
        Throwable tragedy = open.writer().getTragicException();
        return tragedy != null ? tragedy : open.merges().failure();
    }

    /** Whether a merge has ended since the last call. */
    boolean takeHasMerged() {
        return open != null && open.merges().takeHasMerged();
    }

    boolean hasUncommitted() {
        return open != null && open.writer().hasUncommittedChanges();
    }

    /** Whether closing the writer would lose nothing. */
    boolean isIdle() {
        return open == null || (open.merges().isIdle() && !hasUncommitted());
    }

    /** Drops what is not committed. It waits until a merge that runs has noticed that it is aborted. */
    void close() throws IOException {
        Open closed = open;
        open = null;
        if (closed != null) {
            closed.merges().abandon();
            closed.writer().rollback();
        }
    }
}
