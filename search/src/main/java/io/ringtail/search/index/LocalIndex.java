package io.ringtail.search.index;

import io.ringtail.search.content.Content;
import java.io.Closeable;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One Lucene index. One thread at a time, the indexer, changes all indexes of a home. Any number of threads search
 * meanwhile, and see what the last {@link #refresh} has shown. Nobody is interrupted. An IOException or an
 * UncheckedIOException of the indexer, also for a merge that has failed, means: close the index and open it again.
 */
public final class LocalIndex implements Closeable {
    /**
     * Makes the document of a key what its content says, or deletes it. Does nothing if the indexed values are the same
     * and expire no sooner (unless the stored expiry has come). A value of the wrong type keeps the key out, and is counted.
     */
    public void update(byte[] id, @Nullable Content content, long nowMillis) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Whether the key has a document, refreshed or not. */
    public boolean contains(byte[] id) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Deletes the documents of all other slots. Cheap if there are none. */
    public void retainSlots(BitSet slots) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** No document expires earlier. Any thread may ask, at the cost of a volatile read. */
    public long nextExpiryMillis() {
        throw new UnsupportedOperationException();
    }

    /** Ids whose stored expiry is at or before a time, refreshed or not. The caller updates them all. An empty answer advances nextExpiryMillis. */
    public List<byte[]> expired(long nowMillis, int countMax) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Ids behind one id, or from the start, in their order, as of the last refresh. */
    public List<byte[]> idsAfter(byte @Nullable [] id, int countMax) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Shows all updates to searches. Next to free if there were none. */
    public void refresh() throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Called about once a second while nothing was updated for some seconds. It may start merges that make searches faster. */
    public void rest() throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Makes all updates durable, with the caller's notes. */
    public void commit(Map<String, String> notes) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Whether a commit would make anything durable: an update or a merge. */
    public boolean hasUncommitted() {
        throw new UnsupportedOperationException();
    }

    /** The notes of the last commit; empty for a new index. */
    public Map<String, String> committed() {
        throw new UnsupportedOperationException();
    }

    /** As of the last refresh. Any thread may ask; it does not touch the disk. */
    public IndexStatistics statistics() {
        throw new UnsupportedOperationException();
    }

    /** Drops what is not committed, aborts its merge, and lets running searches finish. Later ones get a SearchException. */
    @Override
    public void close() throws IOException {
        throw new UnsupportedOperationException();
    }
}
