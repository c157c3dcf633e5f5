package io.ringtail.search.index;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NRTCachingDirectory;
import org.apache.lucene.store.NoLockFactory;

/**
 * Makes Lucene's directories. They take no lock, because the node has locked all of its data. This is a class of its
 * own so that {@link IndexStorage} loads no class of Lucene. It has no state.
 */
final class Directories {
    private Directories() {}

    static Directory onDisk(Path path, AtomicLong freeCacheBytes) throws IOException {
        return new SmallFilesOnHeap(new MMapDirectory(path, NoLockFactory.INSTANCE), freeCacheBytes);
    }

    /** Its files outlive {@link Directory#close}. */
    static Directory inMemory() {
        return new FilterDirectory(new ByteBuffersDirectory(NoLockFactory.INSTANCE)) {
            @Override
            public void close() {}
        };
    }

    /**
     * Keeps the files of small segments on the heap until a commit. A search after each write makes a segment of each
     * write, and most of those are merged away long before.
     */
    private static final class SmallFilesOnHeap extends NRTCachingDirectory {
        private static final double SEGMENT_MEGABYTES_MAX = 0.5;
        private static final double INDEX_MEGABYTES_MAX = 2;

        private final AtomicLong freeCacheBytes;

        /** What the shared count holds for this directory. Guarded by {@code this}. */
        private long countedBytes;

        SmallFilesOnHeap(Directory disk, AtomicLong freeCacheBytes) {
            super(disk, SEGMENT_MEGABYTES_MAX, INDEX_MEGABYTES_MAX);
            this.freeCacheBytes = freeCacheBytes;
        }

        @Override
        protected boolean doCacheWrite(String name, IOContext context) {
            recount(ramBytesUsed());
            // Lucene does not estimate the files of stored fields. They are tiny here, because nothing is stored.
            boolean isTiny = context.mergeInfo() == null && (name.contains(".fd") || name.contains("FieldsIndex"));
            return freeCacheBytes.get() > 0 && (isTiny || super.doCacheWrite(name, context));
        }

        @Override
        public void sync(Collection<String> names) throws IOException {
            super.sync(names);
            recount(ramBytesUsed());
        }

        /** What is still on the heap belongs to no commit, so it is not written. */
        @Override
        public void close() throws IOException {
            recount(0);
            in.close();
        }

        private synchronized void recount(long bytes) {
            freeCacheBytes.addAndGet(countedBytes - bytes);
            countedBytes = bytes;
        }
    }
}
