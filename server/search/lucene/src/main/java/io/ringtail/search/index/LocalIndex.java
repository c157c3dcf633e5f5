package io.ringtail.search.index;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.document.DocumentMapper;
import io.ringtail.search.document.UnfitValueException;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.index.DocumentDirectory.Entry;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.vector.SegmentLayout;
import io.ringtail.search.vector.VectorField;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.Term;
import org.apache.lucene.store.Directory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOSupplier;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * One Lucene index, with one document for each key that belongs to it. {@link IndexHome} opens it.
 *
 * <p>One thread at a time, the indexer, changes all indexes of a home. Any number of threads search meanwhile, and see
 * what was last shown. The index also refreshes by itself when its buffer must be emptied. No thread may be
 * interrupted.
 *
 * <p>An IOException of the indexer, also for a merge that has failed, means: close the index and open it again. If
 * {@link #isDamage} holds for an exception of any thread, the files must be deleted in between.
 */
public final class LocalIndex implements Closeable {

    /** What a search does with a snapshot. */
    @FunctionalInterface
    public interface Reading<T> {
        T apply(IndexSnapshot snapshot) throws IOException;
    }

    /** Lucene allocates so much for the first document of a buffer, and does not count all of it. */
    private static final long BUFFER_OVERHEAD_BYTES = 128 << 10;

    /** The writer is closed after so many calls of {@link #rest} without a change. */
    private static final int RESTS_BEFORE_CLOSING = 20;

    private static final int IDS_PER_BATCH = 1024;
    private static final String NOTE_PREFIX = "note:";
    private static final String FAILURES = "failures";

    private final IndexDefinition definition;
    private final DocumentMapper mapper;
    private final List<VectorField> vectorFields;
    private final Directory directory;
    private final BufferBudget budget;
    private final BufferBudget.Buffer buffer = this::spill;
    private final SlotDocuments.Caches caches = new SlotDocuments.Caches();
    private final IndexingFailures failures;
    private final @Nullable String discarded;
    private final boolean wasOutdated;

    // Confined to the indexer.
    private final LazyWriter writer;
    private final DocumentDirectory documents;
    private RecentDocuments recent;
    private boolean hasUncommittedFailures;
    private @Nullable IOException spillFailure;
    private int rests;

    // Written by the indexer, and read by any thread.
    private volatile IndexSnapshot snapshot;
    private volatile Map<String, String> committed;
    private volatile boolean isClosed;

    LocalIndex(IndexDefinition definition, LastCommit commit, SharedResources resources) throws IOException {
        this.definition = definition;
        mapper = new DocumentMapper(definition);
        vectorFields = definition.fields().stream()
                .filter(field -> field.type() instanceof SchemaField.Vector)
                .map(DocumentLayout::vectorsOf)
                .toList();
        directory = commit.directory();
        budget = resources.buffers();
        failures = new IndexingFailures(commit.data().getOrDefault(FAILURES, ""));
        discarded = commit.discarded();
        wasOutdated = !commit.data().isEmpty()
                && !LastCommit.identityOf(definition).equals(commit.data().get(LastCommit.IDENTITY));
        writer = new LazyWriter(directory, vectorFields, resources);
        documents = new DocumentDirectory(commit.reader());
        recent = new RecentDocuments(mapper, commit.reader());
        snapshot = new IndexSnapshot(commit.reader(), caches, failures, vectorFields);
        committed = commit.data().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(NOTE_PREFIX))
                .collect(Collectors.toUnmodifiableMap(
                        entry -> entry.getKey().substring(NOTE_PREFIX.length()), Map.Entry::getValue));
        // Only graphs may have merges left that are worth opening a writer for.
        rests = snapshot.statistics().vectorsOutsideGraphs() > 0 ? 0 : RESTS_BEFORE_CLOSING;
    }

    /** Why files were deleted when the index was opened, or null if none were. */
    public @Nullable String discarded() {
        return discarded;
    }

    /**
     * Makes the document of a key what its content says, or deletes it. The document always gets the time of the
     * last write, so that ties have one order on all replicas. A value of the wrong type keeps the key out, and is
     * counted.
     */
    public void update(byte[] id, @Nullable Content content, long nowMillis) throws IOException {
        asIndexer(() -> {
            Entry old = documents.find(id);
            if (content != null) {
                put(id, content, old, nowMillis);
            } else if (old != null) {
                delete(id);
            }
            return this;
        });
    }

    /** Whether a write may have taken a value away that the document of the key has. */
    public boolean mayLoseValues(byte[] id, Content content) throws IOException {
        return content.values().size() < definition.indexed().names().size()
                && asIndexer(() -> documents.find(id) instanceof Entry old
                        && old.writtenHlc() != content.writtenHlc()
                        && old.fingerprint() != mapper.fingerprint(content)
                        && mapper.mayHaveLost(old.present(), content));
    }

    /** Whether the key has a document that was made of another write. */
    public boolean hasOtherWrite(byte[] id, long writtenHlc) throws IOException {
        return asIndexer(() -> documents.find(id) instanceof Entry old && old.writtenHlc() != writtenHlc);
    }

    /** Whether the index was opened with documents of an earlier definition or layout. The caller updates them all. */
    public boolean wasOutdated() {
        return wasOutdated;
    }

    /** Refreshes, and deletes the documents of all other slots. Cheap if there are none. */
    public void retainSlots(BitSet retained) throws IOException {
        refresh();
        asIndexer(() -> {
            int from = retained.nextClearBit(0);
            while (from < DocumentId.SLOT_COUNT) {
                int next = retained.nextSetBit(from);
                int to = next < 0 ? DocumentId.SLOT_COUNT : next;
                deleteSlots(from, to);
                from = retained.nextClearBit(to);
            }
            return this;
        });
    }

    /** No document expires earlier. Any thread may ask, at the cost of a volatile read. */
    public long nextExpiryMillis() {
        return documents.nextExpiryMillis();
    }

    /**
     * Ids whose stored expiry is at or before a time, refreshed or not. The caller updates them all. After an empty
     * answer {@link #nextExpiryMillis} lies behind that time.
     */
    public List<byte[]> expired(long nowMillis, int countMax) throws IOException {
        return asIndexer(() -> documents.expired(nowMillis, countMax));
    }

    /** Ids behind one id, or from the start, in their order, as of the last refresh. */
    public List<byte[]> idsAfter(byte @Nullable [] id, int countMax) throws IOException {
        return asIndexer(() -> documents.idsFrom(id == null ? new byte[0] : successor(id), countMax));
    }

    /** Shows all updates to searches. A few cost far less than a refresh, and slow searches a little until the next. */
    public void show() throws IOException {
        if (recent.isOverrun()) {
            refresh();
        } else if (recent.hasUnshown()) {
            asIndexer(() -> {
                replaceSnapshot(recent.show());
                resizeBuffer();
                return this;
            });
        }
    }

    /** Whether searches see updates that no refresh has shown yet. */
    public boolean showsRecent() {
        return !(snapshot.reader() instanceof DirectoryReader);
    }

    /** Shows all updates and finished merges to searches. Next to free if there were none. */
    public void refresh() throws IOException {
        asIndexer(() -> {
            if (writer.takeHasMerged() || documents.hasChanges()) {
                advance(DirectoryReader.open(writer.get()));
            }
            return this;
        });
    }

    /**
     * Called about once a second while nothing was updated for some seconds. It may start merges that make searches
     * faster. Some time after all is merged and committed, it frees the heap that the index holds.
     */
    public void rest() throws IOException {
        if (rests == RESTS_BEFORE_CLOSING) {
            return;
        }
        refresh();
        asIndexer(() -> {
            SegmentLayout.rest(writer.get());
            rests = writer.isIdle() ? rests + 1 : 0;
            if (rests == RESTS_BEFORE_CLOSING) {
                // The writer's reader still holds the copies of small files on the heap.
                advance(DirectoryReader.open(directory));
                writer.close();
            }
            return this;
        });
    }

    /** Makes all updates durable, with the caller's notes. */
    public void commit(Map<String, String> notes) throws IOException {
        Map<String, String> data = new HashMap<>();
        notes.forEach((name, note) -> data.put(NOTE_PREFIX + name, note));
        data.put(LastCommit.IDENTITY, LastCommit.identityOf(definition));
        data.put(FAILURES, failures.encode());
        asIndexer(() -> {
            rests = 0;
            writer.get().setLiveCommitData(data.entrySet());
            return writer.get().commit();
        });
        hasUncommittedFailures = false;
        committed = Map.copyOf(notes);
    }

    /** Whether a commit would make anything durable: an update or a merge. */
    public boolean hasUncommitted() {
        return hasUncommittedFailures || writer.hasUncommitted();
    }

    /** The notes of the last commit; empty for a new index. */
    public Map<String, String> committed() {
        return committed;
    }

    /** Of what was last shown. Any thread may ask; it does not touch the disk. */
    public IndexStatistics statistics() {
        return snapshot.statistics();
    }

    /** Runs a search on what was last shown. Any thread may call it. */
    public <T> T read(Reading<T> reading) throws IOException {
        IndexSnapshot held = acquire();
        try {
            return reading.apply(held);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RuntimeException | AssertionError | InternalError e) {
            held.blameFiles(e);
            throw e;
        } finally {
            held.reader().decRef();
        }
    }

    /**
     * Drops what is not committed, aborts its merge, and lets running searches finish. Later ones get a
     * SearchException.
     */
    @Override
    public void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            budget.release(buffer);
            IOUtils.close(snapshot.reader()::decRef, writer::close, directory);
        }
    }

    private IndexSnapshot acquire() {
        while (!isClosed) {
            IndexSnapshot latest = snapshot;
            if (latest.reader().tryIncRef()) {
                return latest;
            }
        }
        throw new SearchException(definition.name() + ": no such index");
    }

    private void put(byte[] id, Content content, @Nullable Entry old, long nowMillis) throws IOException {
        long fingerprint = mapper.fingerprint(content);
        if (old != null
                && old.fingerprint() == fingerprint
                && old.expiryMillis() <= content.expiryMillis()
                && old.expiryMillis() > nowMillis) {
            if (old.writtenHlc() == content.writtenHlc()) {
                return;
            }
            // Lucene writes a whole column again for one new value. That pays only if it keeps a vector in its graph.
            if (!vectorFields.isEmpty()) {
                writer.get().updateNumericDocValue(idTerm(id), DocumentLayout.WRITTEN, content.writtenHlc());
                changed(id, content, new Entry(fingerprint, old.expiryMillis(), content.writtenHlc(), old.present()));
                return;
            }
        }
        List<IndexableField> fields = null;
        try {
            fields = mapper.map(id, content, fingerprint);
        } catch (UnfitValueException unfit) {
            failures.count(id, content.writtenHlc() ^ fingerprint, Objects.requireNonNull(unfit.getMessage()));
            hasUncommittedFailures = true;
        }
        if (fields != null) {
            // Without a term Lucene only adds, and need not look for the id in every segment again.
            writer.get().updateDocument(old == null ? null : idTerm(id), fields);
            long present = mapper.present(content);
            changed(id, content, new Entry(fingerprint, content.expiryMillis(), content.writtenHlc(), present));
        } else if (old != null) {
            delete(id);
        }
    }

    private void delete(byte[] id) throws IOException {
        writer.get().deleteDocuments(idTerm(id));
        changed(id, null, null);
    }

    /** Deletes the documents of the slots in {@code [from, to)}. */
    private void deleteSlots(int from, int to) throws IOException {
        List<byte[]> ids = documents.idsFrom(DocumentId.firstOf(from), 1);
        while (!ids.isEmpty()) {
            for (byte[] id : ids) {
                if (DocumentId.slot(id) >= to) {
                    return;
                }
                delete(id);
            }
            ids = documents.idsFrom(successor(ids.getLast()), IDS_PER_BATCH);
        }
    }

    private void changed(byte[] id, @Nullable Content content, @Nullable Entry entry) throws IOException {
        recent.note(id, content);
        rests = 0;
        documents.put(id, entry);
        resizeBuffer();
    }

    private void resizeBuffer() throws IOException {
        budget.resize(
                buffer,
                BUFFER_OVERHEAD_BYTES + writer.get().ramBytesUsed() + documents.changeBytes() + recent.heapBytes());
    }

    private void spill() {
        try {
            refresh();
        } catch (IOException e) {
            spillFailure = e;
        }
    }

    private void advance(IndexReader refreshed) throws IOException {
        replaceSnapshot(refreshed);
        documents.advance(refreshed);
        recent = new RecentDocuments(mapper, refreshed);
        budget.release(buffer);
    }

    private void replaceSnapshot(IndexReader reader) throws IOException {
        IndexSnapshot old = snapshot;
        try {
            snapshot = new IndexSnapshot(reader, caches, failures, vectorFields);
        } catch (IOException | RuntimeException e) {
            IOUtils.closeWhileSuppressingExceptions(e, reader);
            throw e;
        }
        old.reader().decRef();
    }

    /**
     * Runs work of the indexer, and turns all the ways in which Lucene reports broken files or disks into an
     * IOException.
     */
    private <T> T asIndexer(IOSupplier<T> work) throws IOException {
        if (isClosed) {
            throw new IllegalStateException("the index " + definition.name() + " is closed");
        }
        try {
            throwEarlierFailure();
            return work.get();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RuntimeException | AssertionError | InternalError e) {
            snapshot.blameFiles(e);
            throwEarlierFailure();
            throw e;
        }
    }

    private void throwEarlierFailure() throws IOException {
        Throwable failure = spillFailure != null ? spillFailure : writer.failure();
        if (failure != null) {
            snapshot.blameFiles(failure);
            throw new IOException("the index " + definition.name() + " has failed: " + failure, failure);
        }
    }

    private static Term idTerm(byte[] id) {
        return new Term(DocumentLayout.ID, new BytesRef(id));
    }

    private static byte[] successor(byte[] id) {
        return Arrays.copyOf(id, id.length + 1);
    }
}
