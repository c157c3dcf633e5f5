package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One command's way into a {@link ResidentTree}. It copies out the entry that it stands at. It notes each change in its
 * {@link DeltaDraft}, and the way back in a {@link TreeJournal}. Reused; confined to its thread, which holds the tree's
 * lock from {@link #open} on.
 *
 * @param <T> what the log knows a tree by
 */
public final class ResidentCursor<T> extends Tree {
    /** Is told of work before it is done, and may throw to end the command. */
    public interface Meter {
        void spends(int bytes);

        /** The command adds a value of so many bytes. */
        default void addsValue(int size) {}
    }

    /** A range of more entries than a leaf can have is left to a {@link Removal}. */
    private static final int ENTRY_BYTES_MIN = Entries.HEAD_SIZE + Entries.VERSION_SIZE;

    /** What one command may hash for digests. */
    private static final int HASHED_BYTES_MAX = 256 << 10;

    private final TreeJournal<T> journal;
    private final PageReader pages;
    private final Meter meter;

    private final LeafReader reader = new LeafReader();

    private final DeltaDraft draft = new DeltaDraft();
    private final Run replayed = new Run(0, 0);
    private final EntryBytes made = new EntryBytes();
    private final EntryBytes largeValue = new EntryBytes();

    private @Nullable T owner;
    private @Nullable ResidentTree tree;

    private long hlc;
    private boolean isEmptied;
    private long hashedBytes;

    private @Nullable Leaf leaf;
    private int index;

    /** The rank of the leaf's first entry, as long as the tree has had so many moves; negative if unknown. */
    private long leafRank;

    private int moveCount;

    public ResidentCursor(TreeJournal<T> journal, PageReader pages, Meter meter) {
        this.journal = journal;
        this.pages = pages;
        this.meter = meter;
    }

    /**
     * @param ofOwner null unless the journal is to make deltas for the log. The caller then takes the {@link #draft}
     * @param changeHlc the version of the changes that follow, not earlier than the tree's
     */
    public void open(@Nullable T ofOwner, ResidentTree of, long changeHlc) {
        journal.closeDelta();
        draft.clear();
        owner = ofOwner;
        tree = of;
        hlc = changeHlc;
        isEmptied = false;
        hashedBytes = 0;
        reader.endScan();
        leafRank = -1;
    }

    public DeltaDraft draft() {
        return draft;
    }

    private ResidentTree tree() {
        return Objects.requireNonNull(tree);
    }

    private Leaf leaf() {
        return Objects.requireNonNull(leaf);
    }

    @Override
    public long count() {
        long count = tree().count;
        for (int i = 0; i < tree().removals.size(); i++) {
            count -= tree().removals.get(i).leftCount();
        }
        return isEmptied ? 0 : count;
    }

    @Override
    public boolean hasPages() {
        return tree().root instanceof Inner || !tree().fitsHeader();
    }

    @Override
    public long summary(int which) {
        return tree().summary[which];
    }

    @Override
    public int writer() {
        return tree().writer;
    }

    @Override
    public long hlc() {
        return hlc;
    }

    // ---- finding

    /** The tree without the entries that were ordered to be removed. */
    private ResidentTree settled() {
        ResidentTree of = tree();
        while (!of.removals.isEmpty()) {
            if (of.isSweeping()) {
                of.sweep(Integer.MAX_VALUE);
            } else {
                Removal removal = of.removals.getFirst();
                Leaf next = removal.nextLeaf(pages);
                meter.spends(next.usedBytes);
                removal.step(next);
                journal.shrunk(of, next);
            }
        }
        return of;
    }

    @Override
    public boolean find(EntryBytes key) {
        Leaf found = settled().leafOf(key.array(), 0, key.size(), pages);
        leaf = found;
        leafRank = -1;
        index = found.search(key.array(), 0, key.size());
        reader.endScan();
        forgetEntry();
        return index >= 0;
    }

    @Override
    public long rank(EntryBytes key) {
        Leaf found = settled().leafOf(key.array(), 0, key.size(), pages);
        int place = found.search(key.array(), 0, key.size());
        return ResidentTree.rankOf(found) + (place < 0 ? ~place : place);
    }

    @Override
    public Tree seek(long rank) {
        if (!isInLeaf(rank)) {
            descend(rank);
        }
        index = (int) (rank - leafRank);
        reader.movesTo(rank);
        forgetEntry();
        return this;
    }

    private boolean isInLeaf(long rank) {
        ResidentTree of = tree();
        return leafRank >= 0
                && rank >= leafRank
                && rank - leafRank < leaf().count
                && moveCount == of.moveCount
                && of.removals.isEmpty();
    }

    private void descend(long rank) {
        ResidentTree of = settled();
        Objects.checkIndex(rank, count());
        Node node = of.root;
        long first = 0;
        long count = of.count;
        while (node instanceof Inner inner) {
            int child = 0;
            if (rank - first < count / 2) {
                for (; rank - first >= inner.counts[child]; child++) {
                    first += inner.counts[child];
                }
            } else {
                child = inner.childCount;
                first += count;
                while (first > rank) {
                    first -= inner.counts[--child];
                }
            }
            count = inner.counts[child];
            node = of.child(inner, child, pages);
        }
        leaf = (Leaf) node;
        leafRank = first;
        moveCount = of.moveCount;
    }

    @Override
    public OptionalLong cachedDigest(long from, long to, ToLongFunction<Tree> hash) {
        long sum = 0;
        for (long rank = from, end; rank < to; rank = end) {
            seek(rank);
            end = Math.min(to, leafRank + leaf().count);
            boolean isWhole = end - rank == leaf().count;
            long part = isWhole ? leaf().digest : 0;
            for (long each = part == 0 ? rank : end; each < end; each++) {
                hashedBytes += seek(each).entrySize();
                if (hashedBytes > HASHED_BYTES_MAX) {
                    return OptionalLong.empty();
                }
                part += hash.applyAsLong(this);
            }
            if (isWhole) {
                leaf().digest = part;
            }
            sum += part;
        }
        return OptionalLong.of(sum);
    }

    // ---- the entry that it stands at

    @Override
    void readEntry() {
        int offset = reader.read(leaf(), index);
        show(reader.array(), offset);
        meter.spends(Entries.size(Entries.head(reader.array(), offset)));
    }

    @Override
    byte[] readLargeValue() {
        int size = valueSize();
        meter.spends(size);
        PageId id = Entries.valueId(entry(), entryOffset());
        // The value may still be in the draft of another cursor.
        journal.closeDeltaUnless(draft);
        if (!draft.copyValue(id, largeValue.clear()) && !tree().copyHeldValue(id, largeValue)) {
            ByteBuffer stored = pages.read(id);
            PageFormat.check(stored.remaining() == size, "a value has another size than its entry says");
            largeValue.add(stored.array(), stored.arrayOffset() + stored.position(), size);
        }
        return largeValue.array();
    }

    @Override
    public byte[] value() {
        return Arrays.copyOfRange(valueArray(), valueOffset(), valueOffset() + valueSize());
    }

    // ---- changing

    /** Comes before each change. */
    DeltaDraft change() {
        reader.endScan();
        journal.begin(owner, tree(), hlc, draft);
        return draft;
    }

    @Override
    public void summary(int which, long value) {
        long before = tree().summary[which];
        if (value != before) {
            TreeDelta.summary(change(), which, value - before);
            journal.changesSummary(which, before);
            tree().summary[which] = value;
        }
    }

    @Override
    public void add(EntryBytes key, byte[] value, int offset, int size) {
        Entries.checkKeySize(key.size());
        meter.addsValue(size);
        meter.spends(key.size() + size);
        if (find(key)) {
            replace(value, offset, size);
            return;
        }
        change().add(makeEntry(key.array(), 0, key.size(), value, offset, size), 0);
        tree().insert(leaf(), ~index, made.array(), 0, made.size());
        journal.added(key.array(), 0, key.size());
    }

    private EntryBytes makeEntry(byte[] key, int keyOffset, int keySize, byte[] value, int offset, int size) {
        ResidentTree of = tree();
        if (size > of.memory.shape.valueBytes()) {
            int number = of.nextValueNumber++;
            draft.addValue(new PageId(hlc, of.writer, number), value, offset, size);
            made.clear().addInt(Run.head(Run.EXTERNAL, keySize, Long.BYTES));
            made.add(key, keyOffset, keySize).addInt(number).addInt(size);
        } else {
            made.clear().addInt(Run.head(0, keySize, size));
            made.add(key, keyOffset, keySize).add(value, offset, size);
        }
        return made.addLong(hlc).addInt(of.writer);
    }

    @Override
    public void replace(byte[] value, int offset, int size) {
        meter.addsValue(size);
        meter.spends(size);
        int keySize = keySize();
        Leaf at = leaf();
        change().add(makeEntry(entry(), keyOffset(), keySize, value, offset, size), Run.REPLACES);
        draft.freeValue(entry(), entryOffset());
        tree().touch(at);
        journal.removes(at, index);
        if (made.size() == at.sizeOf(index)) {
            at.overwrite(index, made.array(), 0, made.size());
        } else {
            tree().remove(at, index, index + 1);
            tree().insert(at, index, made.array(), 0, made.size());
        }
        journal.added(made.array(), Entries.HEAD_SIZE, keySize);
    }

    @Override
    public void remove() {
        meter.spends(leaf().sizeOf(index));
        removeFromLeaf(index + 1);
    }

    private void removeFromLeaf(int end) {
        Leaf at = leaf();
        DeltaDraft delta = change();
        for (int i = index; i < end; i++) {
            journal.removes(at, i);
            int ignored = at.copy(i, made.clear());
            delta.remove(made.array(), 0);
        }
        tree().remove(at, index, end);
        journal.shrunk(tree(), at);
    }

    @Override
    public void removeUnread(EntryBytes key) {
        boolean ignored = remove(key);
    }

    @Override
    public void removeAll() {
        isEmptied = true;
        leafRank = -1;
    }

    @Override
    public void removeRanks(long from, long to) {
        if (from >= to) {
            return;
        }
        List<Removal> earlier = tree().removals;
        boolean joins = !earlier.isEmpty()
                && !tree().isSweeping()
                && to <= earlier.getLast().rank();
        // A delta record names each key that it removes. Only the log takes a range.
        if (owner != null && (joins || to - from > tree().memory.shape.leafBytes() / ENTRY_BYTES_MIN)) {
            Objects.checkFromToIndex(from, to, count());
            Removal cut = Removal.cut(joins ? tree() : settled(), from, to);
            boolean ignored = cut.prepare(pages, meter);
            TreeDelta.remove(change(), from, to - from);
            order(cut);
            return;
        }
        for (long left = to - from; left > 0; ) {
            seek(from);
            int count = (int) Math.min(left, leaf().count - index);
            meter.spends(leaf().usedBytes / leaf().count * count);
            removeFromLeaf(index + count);
            left -= count;
        }
    }

    @Override
    public void removeMembers(long from, long to) {
        ScoreRange scores = new ScoreRange(this, from, to);
        long size = count() / 2;
        Removal sweep = Removal.sweep(tree(), size, scores, to - from);
        if (owner != null && sweep.prepare(pages, meter)) {
            Removal cut = Removal.cut(tree(), from, to);
            boolean ignored = cut.prepare(pages, meter);
            TreeDelta.removeMembers(change(), from, to - from);
            order(sweep);
            order(cut);
            return;
        }
        // The delta becomes a record, or scores are large values, which only the small shapes of tests make.
        for (long rank = count() - 1; rank >= size; rank--) {
            byte[] value = seek(rank).valueArray();
            if (scores.has(keyArray(), keyOffset(), keySize(), value, valueOffset())) {
                remove();
            }
        }
        removeRanks(from, to);
    }

    private void order(Removal removal) {
        journal.ordered(removal);
        tree().order(removal);
    }

    /** Makes the change of a logged entry again, which lacks its version. */
    void replay(byte[] entry, int offset, int size) {
        ResidentTree of = settled();
        DeltaDraft ignored = change();
        made.clear().add(entry, offset, size);
        if (!Entries.isRemoval(Entries.head(entry, offset))) {
            made.addLong(hlc).addInt(of.writer);
        }
        ChainReplay.applyAll(of, replayed.read(made.array(), 0, made.size()), pages, journal);
    }
}
