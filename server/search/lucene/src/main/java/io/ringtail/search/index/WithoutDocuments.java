package io.ringtail.search.index;

import java.util.Arrays;
import org.apache.lucene.index.FilterLeafReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * A segment with a few more deleted documents. They are a list and no set of bits, so that one more costs the same in a
 * segment of any size. The documents of other hash slots may count as deleted too. Immutable.
 */
final class WithoutDocuments extends FilterLeafReader implements Bits {

    /** In increasing order. All are live in the segment. */
    private final int[] hidden;

    private final @Nullable Bits liveInSegment;

    /** Null if the slots do not matter. */
    private final @Nullable FixedBitSet inSlots;

    /** @param hidden live documents of the segment, in increasing order */
    WithoutDocuments(LeafReader segment, int[] hidden, @Nullable FixedBitSet inSlots) {
        super(segment);
        this.inSlots = inSlots;
        this.hidden = hidden;
        liveInSegment = segment.getLiveDocs();
    }

    static WithoutDocuments of(LeafReader segment) {
        return segment instanceof WithoutDocuments some ? some : new WithoutDocuments(segment, new int[0], null);
    }

    /** The same segment without one more of its live documents. */
    WithoutDocuments hiding(int doc) {
        int place = ~Arrays.binarySearch(hidden, doc);
        int[] more = Arrays.copyOf(hidden, hidden.length + 1);
        System.arraycopy(hidden, place, more, place + 1, hidden.length - place);
        more[place] = doc;
        return new WithoutDocuments(in, more, inSlots);
    }

    WithoutDocuments within(@Nullable FixedBitSet documents) {
        return new WithoutDocuments(in, hidden, documents);
    }

    /** Nobody changes the array. */
    int[] hidden() {
        return hidden;
    }

    @Override
    public @Nullable Bits getLiveDocs() {
        return hidden.length == 0 && inSlots == null ? liveInSegment : this;
    }

    boolean isLiveUnlessHidden(int doc) {
        return (liveInSegment == null || liveInSegment.get(doc)) && (inSlots == null || inSlots.get(doc));
    }

    @Override
    public boolean get(int doc) {
        return isLiveUnlessHidden(doc) && Arrays.binarySearch(hidden, doc) < 0;
    }

    @Override
    public int length() {
        return maxDoc();
    }

    @Override
    public void applyMask(FixedBitSet window, int offset) {
        if (liveInSegment != null) {
            liveInSegment.applyMask(window, offset);
        }
        if (inSlots != null) {
            inSlots.applyMask(window, offset);
        }
        int found = Arrays.binarySearch(hidden, offset);
        for (int i = found < 0 ? ~found : found; i < hidden.length && hidden[i] - offset < window.length(); i++) {
            window.clear(hidden[i] - offset);
        }
    }

    @Override
    public int numDocs() {
        if (inSlots == null) {
            return in.numDocs() - hidden.length;
        }
        FixedBitSet live = inSlots.clone();
        applyMask(live, 0);
        return live.cardinality();
    }

    @Override
    public @Nullable CacheHelper getCoreCacheHelper() {
        return in.getCoreCacheHelper();
    }

    @Override
    public @Nullable CacheHelper getReaderCacheHelper() {
        return null;
    }
}
