package io.ringtail.search.heap;

import io.ringtail.search.heap.HeapField.Posting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.BaseTermsEnum;
import org.apache.lucene.index.ImpactsEnum;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SlowImpactsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/** The terms that the first documents of a {@link HeapIndex} have in a field. Safe for concurrent use. */
final class HeapTerms extends Terms {

    private final HeapField field;
    private final int documentCount;

    HeapTerms(HeapField field, int documentCount) {
        this.field = field;
        this.documentCount = documentCount;
    }

    @Override
    public TermsEnum iterator() {
        return new TermCursor();
    }

    /** Lucene takes -1 for unknown. */
    @Override
    public long size() {
        return -1;
    }

    @Override
    public long getSumTotalTermFreq() {
        return field.ofFirst(documentCount).stream()
                .mapToLong(values -> values.termCount)
                .sum();
    }

    @Override
    public long getSumDocFreq() {
        return field.ofFirst(documentCount).stream()
                .mapToLong(values -> values.distinctTerms)
                .sum();
    }

    @Override
    public int getDocCount() {
        return (int) field.ofFirst(documentCount).stream()
                .filter(values -> values.termCount > 0)
                .count();
    }

    @Override
    public boolean hasFreqs() {
        return hasPositions();
    }

    @Override
    public boolean hasPositions() {
        return field.info().getIndexOptions() == IndexOptions.DOCS_AND_FREQS_AND_POSITIONS;
    }

    @Override
    public boolean hasOffsets() {
        return false;
    }

    @Override
    public boolean hasPayloads() {
        return false;
    }

    /** Confined to one thread. */
    private final class TermCursor extends BaseTermsEnum {
        /** Null before the first term. */
        private @Nullable BytesRef term;

        private List<Posting> latestFirst = List.of();

        @Override
        public @Nullable BytesRef next() {
            return moveTo(
                            term == null
                                    ? field.postings().firstEntry()
                                    : field.postings().higherEntry(term))
                    ? term
                    : null;
        }

        @Override
        public SeekStatus seekCeil(BytesRef target) {
            if (!moveTo(field.postings().ceilingEntry(target))) {
                return SeekStatus.END;
            }
            return target.equals(term) ? SeekStatus.FOUND : SeekStatus.NOT_FOUND;
        }

        /** Passes over the terms that only later documents have. Returns false at the end. */
        private boolean moveTo(Map.@Nullable Entry<BytesRef, Posting> first) {
            for (var entry = first; entry != null; entry = field.postings().higherEntry(entry.getKey())) {
                term = entry.getKey();
                latestFirst = new ArrayList<>();
                for (Posting posting = entry.getValue(); posting != null; posting = posting.earlier()) {
                    if (posting.doc() < documentCount) {
                        latestFirst.add(posting);
                    }
                }
                if (!latestFirst.isEmpty()) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public @Nullable BytesRef term() {
            return term;
        }

        @Override
        public int docFreq() {
            return latestFirst.size();
        }

        @Override
        public long totalTermFreq() {
            return latestFirst.stream().mapToLong(Posting::frequency).sum();
        }

        @Override
        public PostingsEnum postings(@Nullable PostingsEnum reuse, int flags) {
            return new PostingCursor(latestFirst.reversed());
        }

        @Override
        public ImpactsEnum impacts(int flags) {
            return new SlowImpactsEnum(postings(null, flags));
        }

        @Override
        public void seekExact(long ordinal) {
            throw new UnsupportedOperationException("terms have no numbers");
        }

        @Override
        public long ord() {
            throw new UnsupportedOperationException("terms have no numbers");
        }
    }

    /** Confined to one thread. */
    private static final class PostingCursor extends PostingsEnum {
        private final List<Posting> postings;
        private int index = -1;
        private int doc = -1;
        private int positionsRead;

        PostingCursor(List<Posting> postings) {
            this.postings = postings;
        }

        @Override
        public int docID() {
            return doc;
        }

        @Override
        public int nextDoc() {
            positionsRead = 0;
            doc = ++index < postings.size() ? postings.get(index).doc() : NO_MORE_DOCS;
            return doc;
        }

        @Override
        public int advance(int target) throws IOException {
            return slowAdvance(target);
        }

        @Override
        public long cost() {
            return postings.size();
        }

        @Override
        public int freq() {
            return postings.get(index).frequency();
        }

        @Override
        public int nextPosition() {
            int[] positions = postings.get(index).positions();
            return positions.length == 0 ? -1 : positions[positionsRead++];
        }

        @Override
        public int startOffset() {
            return -1;
        }

        @Override
        public int endOffset() {
            return -1;
        }

        @Override
        public @Nullable BytesRef getPayload() {
            return null;
        }
    }
}
