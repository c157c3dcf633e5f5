package io.ringtail.search.index;

import io.ringtail.search.content.Content;
import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.document.DocumentMapper;
import io.ringtail.search.document.UnfitValueException;
import io.ringtail.search.heap.HeapIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * Shows a few changes to searches without a refresh. A refresh writes and opens a segment, which takes milliseconds
 * even for one document. Here the new documents are in a {@link HeapIndex}, and the segments of the last refresh hide
 * the documents that are replaced or deleted. The writer has the same changes, so the next refresh takes their place.
 *
 * <p>Confined to the indexer. The readers that it makes are safe for concurrent use.
 */
final class RecentDocuments {
    /** A search for a range or for near vectors tests each of them. */
    private static final int DOCUMENTS_MAX = 512;

    /** For more values at once a refresh is cheaper. */
    private static final int UNSHOWN_BYTES_MAX = 64 << 10;

    private final DocumentMapper mapper;
    private final IndexReader refreshed;

    /** As they were last shown: those of the refresh, and then the added documents. */
    private final List<LeafReader> segments;

    /** In the order of their writes, which decides between equal distances. */
    private final HeapIndex added = new HeapIndex();

    /** An empty content is a deletion. */
    private final Map<BytesRef, Optional<Content>> unshown = new LinkedHashMap<>();

    private boolean isOverrun;
    private int changeCount;
    private long unshownBytes;

    /** @param refreshed the owner keeps a reference to it, or to a reader that was made here */
    RecentDocuments(DocumentMapper mapper, IndexReader refreshed) throws IOException {
        this.mapper = mapper;
        this.refreshed = refreshed;
        segments = new ArrayList<>(
                refreshed.leaves().stream().map(LeafReaderContext::reader).toList());
        segments.add(added.reader());
    }

    /** @param content one that has become a document, or null if the document is deleted */
    void note(byte[] id, @Nullable Content content) {
        if (isOverrun) {
            return;
        }
        long bytes = content == null
                ? 0
                : content.values().stream()
                        .mapToLong(each -> each.bytes().length)
                        .sum();
        BytesRef term = new BytesRef(id);
        unshown.remove(term);
        unshown.put(term, Optional.ofNullable(content));
        unshownBytes += bytes;
        isOverrun = ++changeCount > DOCUMENTS_MAX || unshownBytes > UNSHOWN_BYTES_MAX;
        if (isOverrun) {
            unshown.clear();
        }
    }

    /** Whether only a refresh can show the changes. */
    boolean isOverrun() {
        return isOverrun;
    }

    boolean hasUnshown() {
        return !unshown.isEmpty();
    }

    long heapBytes() {
        return unshownBytes + added.heapBytes();
    }

    /** A reader of the last refresh with all changes since. The caller owns its one reference. */
    IndexReader show() throws IOException {
        for (Map.Entry<BytesRef, Optional<Content>> change : unshown.entrySet()) {
            BytesRef id = change.getKey();
            hide(new Term(DocumentLayout.ID, id));
            if (change.getValue().isPresent()) {
                add(id.bytes, change.getValue().get());
            }
        }
        unshown.clear();
        unshownBytes = 0;
        int[] outdated = WithoutDocuments.of(segments.removeLast()).hidden();
        segments.add(new WithoutDocuments(added.reader(), outdated, null));
        List<LeafReader> parts = segments.getLast().numDocs() > 0 ? segments : segments.subList(0, segments.size() - 1);
        return new Overlay(parts.toArray(IndexReader[]::new), refreshed);
    }

    private void add(byte[] id, Content content) throws IOException {
        try {
            // The writer has used up the token streams of the fields that it got.
            added.add(Objects.requireNonNull(mapper.map(id, content, mapper.fingerprint(content))));
        } catch (UnfitValueException e) {
            throw new IllegalStateException("a content has become a document only once", e);
        }
    }

    private void hide(Term id) throws IOException {
        for (int index = segments.size() - 1; index >= 0; index--) {
            LeafReader segment = segments.get(index);
            PostingsEnum documents = segment.postings(id, PostingsEnum.NONE);
            if (documents != null && SlotDocuments.nextLive(documents, segment.getLiveDocs())) {
                segments.set(index, WithoutDocuments.of(segment).hiding(documents.docID()));
                return;
            }
        }
    }

    /** Keeps the files of the last refresh open while it is in use. */
    private static final class Overlay extends MultiReader {
        private final IndexReader refreshed;

        Overlay(IndexReader[] parts, IndexReader refreshed) throws IOException {
            super(parts, false);
            this.refreshed = refreshed;
            refreshed.incRef();
        }

        @Override
        protected synchronized void doClose() throws IOException {
            try {
                super.doClose();
            } finally {
                refreshed.decRef();
            }
        }
    }
}
