package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Tree} as it is stored and replicated: a root, and pages that are records.
 *
 * <p>It is a counted, copy-on-write Bε-tree (Brodal and Fagerberg, "Lower bounds for external memory dictionaries",
 * 2003). A change goes into the root, and is passed down with others when the root is full. So most changes write
 * one small record, and a lookup by key or by rank reads one page of each level.
 *
 * <ol>
 *   <li>Pages never change. A root is a snapshot, and any copy of a page is as good as another.
 *   <li>Each waiting change says whether the pages beneath have its key, so counts are exact at every level.
 *   <li>A removal stays until it reaches a leaf. A key without a change above a page is as it was when the page was
 *       written; {@link TreeMerge} relies on this.
 * </ol>
 *
 * <p>Use: {@link #begin}, then {@link #clear}, {@link #open} or {@link #merge}; reads and changes; {@link #save}. The
 * tree stands at one entry, which is valid until the next call that finds or changes one. Reused; confined to one
 * thread. Between the opening and the next {@link #begin} it can be taken back to a {@link #savepoint}.
 */
public final class PagedTree extends Tree {
    /** A change of many keys lets the root become so many times too large before it passes them down. */
    private static final int BULK_TIMES = 8;

    /**
     * While changes have many keys each, a root may be saved so many times too large. It is written seldom then, and
     * the pages beneath it cost more.
     */
    private static final int BUSY_TIMES = 2;

    private static final int MANY_KEYS = 8;

    /** A range of fewer entries is removed by changes that wait in the root. */
    private static final int CUT_COUNT_MIN = 256;

    private static final byte[] NOTHING = {};

    final Draft draft;
    final Balancer balancer;
    final Writers writers = new Writers();
    final TreeShape shape;

    private final MergeRule rule;
    private final long[] summary;
    private final Run rootRun = new Run(0, 0);
    private final Page leafRoot = Page.leaf(rootRun);
    private final UndoLog undo = new UndoLog();
    private final Window window = new Window();
    private final EntryBytes entry = new EntryBytes();
    Page root = leafRoot;
    private long count;
    private boolean isChanged;
    private boolean isChangedSinceSavepoint;
    private int changedKeys;
    /** Of the change that was saved last: a pipeline commits its first command by itself. */
    private int changedKeysBefore;

    /** The root as it was opened or saved last. */
    private final EntryBytes encoded = new EntryBytes();

    /** Most changes leave the root's children as they are. */
    private final EntryBytes encodedChildren = new EntryBytes();

    private Page encodedPage = Page.EMPTY;

    /** The root whose unsaved pages were measured last, and their bytes. */
    private Page measuredRoot = leafRoot;

    private long unsavedPageBytes;

    /** The entry that the tree stands at. */
    Run run = Run.EMPTY;

    int index;

    public PagedTree(TreeShape shape, MergeRule rule, PageStore store) {
        this.shape = shape;
        this.rule = rule;
        this.summary = new long[rule.summarySize()];
        this.draft = new Draft(store, undo);
        this.balancer = new Balancer(shape, draft);
    }

    // ---- opening and saving

    /** Gives the version of the changes that follow. It has to be later than all that the tree knows. */
    public void begin(long hlc, long actor) {
        undo.clear();
        draft.begin(hlc, actor);
        changedKeys = 0;
    }

    /** Makes this a new tree without entries. */
    public void clear() {
        maybeSnapshot();
        writers.clear();
        Arrays.fill(summary, 0);
        window.close();
        encoded.clear();
        rootRun.count = 0;
        root = leafRoot;
        count = 0;
        isChanged = false;
        isChangedSinceSavepoint = false;
    }

    /** Opens a root. That costs one comparison if the tree still is that root. */
    public void open(byte[] array, int offset, int size) {
        if (isChanged || !Arrays.equals(encoded.array(), 0, encoded.size(), array, offset, offset + size)) {
            clear();
            root = PageFormat.readRoot(ByteBuffer.wrap(array, offset, size), writers, summary, rootRun);
            count = root.count();
            encoded.add(array, offset, size);
        }
        if (writers.haveVoid(draft.store)) {
            merge(List.of(ByteBuffer.wrap(array, offset, size)));
        }
    }

    /** Opens the merge of roots that were written at the same time. The merge is a change that is not saved yet. */
    public void merge(List<ByteBuffer> roots) {
        mergeChained(roots.stream().map(ChainedRoot::of).toList());
    }

    /**
     * The same for roots with chains. The deltas of a sole root only join the changes that wait in it, which reads no
     * page. The root is then as large as its chain until the tree is changed or saved.
     */
    public void mergeChained(List<ChainedRoot> roots) {
        clear();
        changed();
        if (roots.size() == 1) {
            Page stored = PageFormat.readRoot(roots.getFirst().root().duplicate(), writers, summary, new Run(0, 0));
            if (!writers.haveVoid(draft.store)) {
                Run changes = roots.getFirst().changes();
                Run all = stored.run.under(changes, 0, changes.count, stored.isLeaf());
                root = new Page(stored.height, rootRun.append(all, 0, all.count), stored.children);
                count = root.count();
                return;
            }
            writers.clear();
        }
        new TreeMerge(this, rule).merge(roots, summary);
    }

    /** Gives up the memory that a long chain has taken. The entries stay. */
    public void trim() {
        window.close();
        rootRun.trim();
        releaseEntry();
    }

    /** Makes a page of any size the root. */
    void plant(Page page) {
        window.forgetPath();
        Page balanced = balancer.balance(page);
        rootRun.count = 0;
        root = new Page(balanced.height, rootRun.append(balanced.run, 0, balanced.run.count), balanced.children);
        count = root.count();
    }

    /** The same as a change of the tree, with other entries. */
    void replaceRoot(Page page) {
        changed();
        maybeSnapshot();
        window.close();
        plant(page);
    }

    int summarySize() {
        return summary.length;
    }

    private void balanceBeyond(int bytes) {
        if (rootRun.size() > bytes) {
            maybeSnapshot();
            plant(new Page(root.height, rootRun.slice(0, rootRun.count), root.children));
        }
    }

    public boolean isChanged() {
        return isChanged;
    }

    private void changed() {
        isChanged = true;
        isChangedSinceSavepoint = true;
    }

    /** Makes the root small enough to be saved, which may read pages. */
    public void balance() {
        boolean isBusy = Math.max(changedKeys, changedKeysBefore) >= MANY_KEYS;
        balanceBeyond(isBusy ? BUSY_TIMES * shape.rootBytes() : shape.rootBytes());
    }

    /** About how many bytes a save would write. */
    public long unsavedBytes() {
        if (root != measuredRoot) {
            measuredRoot = root;
            unsavedPageBytes = Draft.unsavedBytes(root);
        }
        return rootRun.size() + unsavedPageBytes + draft.bytes();
    }

    /** About what the unsaved changes and the savepoints keep on the heap. */
    public long heldBytes() {
        return unsavedBytes() + undo.bytes();
    }

    /**
     * Writes the new pages and frees the replaced ones. It reads nothing if {@link #balance} has followed the last
     * change. Returns the root, to be stored.
     */
    public EntryBytes save() {
        balance();
        maybeSnapshot();
        changedKeysBefore = changedKeys;
        measuredRoot = leafRoot;
        unsavedPageBytes = 0;
        window.forgetPath();
        root = draft.save(root);
        writers.add(draft.actor, draft.hlc, draft.hlc);
        if (root != encodedPage) {
            PageFormat.writeChildren(root, encodedChildren.clear());
            encodedPage = root;
        }
        PageFormat.writeRootHead(writers, summary, encoded.clear());
        encoded.add(encodedChildren.array(), 0, encodedChildren.size()).add(rootRun.bytes, 0, rootRun.size());
        isChanged = false;
        isChangedSinceSavepoint = false;
        return encoded;
    }

    // ---- savepoints

    /** Names the present state. */
    public int savepoint() {
        isChangedSinceSavepoint = false;
        return undo.savepoint();
    }

    /** Whether it was changed since it was last opened, saved, rolled back or given a savepoint. */
    public boolean isChangedSinceSavepoint() {
        return isChangedSinceSavepoint;
    }

    /**
     * Goes back to a savepoint, and forgets the later ones. It reads nothing. If the tree was saved meanwhile, the
     * caller takes back what that has written and freed.
     */
    public void rollBack(int savepoint) {
        undo.rollBack(savepoint, rootRun, summary);
        window.close();
        count = root.count();
        isChanged = true;
        isChangedSinceSavepoint = false;
    }

    public void forgetSavepoints() {
        undo.clear();
    }

    /** Comes before the root is replaced as a whole. */
    private void maybeSnapshot() {
        if (undo.needsSnapshot()) {
            Page oldRoot = root;
            Run entries = rootRun.slice(0, rootRun.count);
            long[] oldSummary = summary.clone();
            Writers oldWriters = new Writers().copyOf(writers);
            int oldChangedKeysBefore = changedKeysBefore;
            undo.addSnapshot(() -> {
                // The old root was balanced for this count. With a lower one, its save would have to read pages.
                changedKeysBefore = oldChangedKeysBefore;
                root = oldRoot;
                rootRun.count = 0;
                rootRun.append(entries, 0, entries.count);
                System.arraycopy(oldSummary, 0, summary, 0, summary.length);
                writers.copyOf(oldWriters);
            });
        }
    }

    // ---- reading

    @Override
    public long count() {
        return count;
    }

    @Override
    public boolean hasPages() {
        return !root.isLeaf();
    }

    @Override
    public long summary(int which) {
        return summary[which];
    }

    @Override
    public int writer() {
        return draft.writer;
    }

    @Override
    public long hlc() {
        return draft.hlc;
    }

    @Override
    public boolean find(EntryBytes key) {
        for (Page page = root; ; page = draft.page(page, page.childOf(key.array(), key.size()))) {
            int found = page.run.search(0, key.array(), 0, key.size());
            if (found >= 0 || page.isLeaf()) {
                run = page.run;
                index = found;
                forgetEntry();
                return found >= 0 && !run.has(found, Run.REMOVES);
            }
        }
    }

    @Override
    public long rank(EntryBytes key) {
        long rank = 0;
        Page page = root;
        while (!page.isLeaf()) {
            int child = page.childOf(key.array(), key.size());
            rank += page.countBefore(child) + page.run.added(0, page.run.ceiling(0, key.array(), key.size()));
            page = draft.page(page, child);
        }
        return rank + page.run.ceiling(0, key.array(), key.size());
    }

    @Override
    public Tree seek(long rank) {
        Objects.checkIndex(rank, count);
        index = root.isLeaf() ? (int) rank : window.seek(root, rank, draft);
        run = root.isLeaf() ? rootRun : window.run;
        forgetEntry();
        return this;
    }

    @Override
    void readEntry() {
        show(run.bytes, run.size(0, index));
    }

    @Override
    byte[] readLargeValue() {
        return draft.value(run, index);
    }

    @Override
    public byte[] value() {
        return value(run, index);
    }

    byte[] value(Run of, int at) {
        return of.has(at, Run.EXTERNAL)
                ? draft.value(of, at)
                : Arrays.copyOfRange(of.bytes, of.valueOffset(at), of.valueOffset(at) + of.valueSize(at));
    }

    // ---- changing

    @Override
    public void summary(int which, long value) {
        changed();
        undo.addSummary(which, summary[which]);
        summary[which] = value;
    }

    @Override
    public void add(EntryBytes key, byte[] value, int offset, int size) {
        write(0, key.array(), 0, key.size(), value, offset, size);
    }

    @Override
    public void replace(byte[] value, int offset, int size) {
        freeValue(run, index);
        write(Run.REPLACES, run.bytes, keyOffset(), keySize(), value, offset, size);
    }

    @Override
    public void remove() {
        freeValue(run, index);
        write(Run.REMOVES | Run.REPLACES, run.bytes, keyOffset(), keySize(), NOTHING, 0, 0);
    }

    @Override
    public void removeUnread(EntryBytes key) {
        write(Run.REMOVES | Run.REPLACES, key.array(), 0, key.size(), NOTHING, 0, 0);
    }

    @Override
    public void removeAll() {
        if (count > 0) {
            clear();
            changed();
        }
    }

    @Override
    public void removeRanks(long from, long to) {
        if (to - from >= CUT_COUNT_MIN) {
            replaceRoot(balancer.cut(new Page(root.height, rootRun.slice(0, rootRun.count), root.children), from, to));
            return;
        }
        for (long left = to - from; left > 0; left--) {
            seek(from).remove();
        }
    }

    @Override
    public void removeMembers(long from, long to) {
        ScoreRange scores = new ScoreRange(this, from, to);
        long leftCount = count / 2 - (to - from);
        // In this order, because a command in the background cannot read the pages that a sweep has written.
        removeRanks(from, to);
        TreeBuilder.sweep(this, leftCount, scores);
    }

    void freeValue(Run of, int at) {
        if (of.has(at, Run.EXTERNAL)) {
            changed();
            draft.free(of.valueId(at));
        }
    }

    private void write(int flags, byte[] key, int keyOffset, int keySize, byte[] value, int offset, int size) {
        Entries.checkKeySize(keySize);
        if (size > shape.valueBytes()) {
            changed();
            entry.clear().addInt(Run.head(flags | Run.EXTERNAL, keySize, Long.BYTES)).add(key, keyOffset, keySize);
            entry.addInt(draft.addValue(Arrays.copyOfRange(value, offset, offset + size))).addInt(size);
        } else {
            entry.clear().addInt(Run.head(flags, keySize, size)).add(key, keyOffset, keySize).add(value, offset, size);
        }
        if ((flags & Run.REMOVES) == 0) {
            entry.addLong(draft.hlc).addInt(draft.writer);
        }
        apply(entry.array(), entry.size(), keySize, 1 - Integer.bitCount(flags));
    }

    /** For a merge: puts an entry with the version that it has, or a removal if {@code of} is null. */
    void adopt(EntryBytes key, @Nullable Run of, int at) {
        boolean replaces = find(key);
        if (of == null) {
            write(Run.REMOVES | (replaces ? Run.REPLACES : 0), key.array(), 0, key.size(), NOTHING, 0, 0);
        } else {
            Run one = of.slice(at, at + 1);
            one.replaces(0, replaces);
            apply(one.bytes, one.size(), key.size(), replaces ? 0 : 1);
        }
    }

    private void apply(byte[] encodedEntry, int size, int keySize, int added) {
        changed();
        window.changed(encodedEntry, Integer.BYTES, keySize, added);
        rootRun.put(encodedEntry, size, root.isLeaf(), undo);
        forgetEntry();
        count += added;
        changedKeys++;
        balanceBeyond(BULK_TIMES * shape.rootBytes());
    }
}
