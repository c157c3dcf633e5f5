package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change of a {@link PagedTree} until it is saved: its version, the large values that it adds, and what it frees.
 * All reads of pages go through it. Reused; confined to the tree's thread.
 */
final class Draft {
    /** Longer lists are not kept for the next change. */
    private static final int KEPT_COUNT = 256;

    /** About what a page's id and version, or its tombstone, add to a message. */
    private static final int RECORD_BYTES = 64;

    final PageStore store;
    long hlc;
    long actor;
    int writer;

    private final EntryBytes encoded = new EntryBytes();
    private Map<PageId, byte[]> values = new LinkedHashMap<>();
    private List<PageId> freed = new ArrayList<>();
    private final UndoLog undo;
    private long valueBytes;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int prefetched;

    /** A rollback leaves it as it is: a page that was saved meanwhile may be cached under its number. */
    private int nextNumber;

    Draft(PageStore store, UndoLog undo) {
        this.store = store;
        this.undo = undo;
    }

    void begin(long ofHlc, long byActor) {
        hlc = ofHlc;
        actor = byActor;
        writer = Writers.writerOf(byActor);
        nextNumber = 0;
        forget();
    }

    /** About what a save would write of values and tombstones. */
    long bytes() {
        return valueBytes + (long) RECORD_BYTES * (values.size() + freed.size());
    }

    /** About what a save would write of the pages beneath a page. */
    static long unsavedBytes(Page parent) {
        long bytes = 0;
        for (Child child : parent.children) {
            Page page = child.unsaved();
            bytes += page == null ? 0 : RECORD_BYTES + page.run.size() + unsavedBytes(page);
        }
        return bytes;
    }

    private void forget() {
        if (undo.hasSavepoints()) {
            Map<PageId, byte[]> oldValues = values;
            List<PageId> oldFreed = freed;
            long oldBytes = valueBytes;
            undo.addAction(() -> {
                values = oldValues;
                freed = oldFreed;
                valueBytes = oldBytes;
            }, 0);
            values = new LinkedHashMap<>();
            freed = new ArrayList<>();
        }
        valueBytes = 0;
        if (!values.isEmpty()) {
            values = new LinkedHashMap<>();
        }
        if (freed.size() > KEPT_COUNT) {
            freed = new ArrayList<>();
        }
        freed.clear();
    }

    /** The page of a child that has to be there. */
    Page page(Child child, int height) {
        Page page = child.unsaved() != null ? child.unsaved() : store.page(child.savedId());
        if (page == null) {
            throw store.missing();
        }
        PageFormat.check(page.height == height, "its height does not fit its parent");
        prefetched = page.isLeaf() ? page.run.prefetch() : 0;
        return page;
    }

    /** The same for a walk, which may go on to the other children. */
    Page page(Page parent, int child) {
        try {
            return page(parent.children[child], parent.height - 1);
        } catch (RuntimeException e) {
            expectChildren(parent);
            throw e;
        }
    }

    void expectChildren(Page parent) {
        store.expect(Stream.of(parent.children).filter(child -> child.id() != null).map(Child::savedId).toList());
    }

    /** The page of a child that is about to be replaced. */
    Page take(Child child, int height) {
        Page page = page(child, height);
        if (child.id() != null) {
            free(child.savedId());
        }
        return page;
    }

    /** The value of an external entry. */
    byte[] value(Run run, int index) {
        PageId id = run.valueId(index);
        byte[] value = values.get(id);
        try {
            value = value != null ? value : store.value(id);
        } catch (RuntimeException e) {
            IntStream external = IntStream.range(0, run.count).filter(i -> run.has(i, Run.EXTERNAL));
            store.expect(external.mapToObj(run::valueId).toList());
            throw e;
        }
        if (value == null) {
            throw store.missing();
        }
        return value;
    }

    /** The value of an external entry if this draft has added it and has not saved it; else null. */
    byte @Nullable [] unsavedValue(Run run, int index) {
        return values.isEmpty() || !run.has(index, Run.EXTERNAL) ? null : values.get(run.valueId(index));
    }

    /** Returns the value's number. */
    int addValue(byte[] value) {
        PageId id = new PageId(hlc, writer, nextNumber++);
        if (undo.hasSavepoints()) {
            undo.addAction(() -> removeValue(id), 0);
        }
        putValue(id, value);
        return id.number();
    }

    /** Writes a value at once, and returns its number. */
    int writeValue(byte[] value) {
        PageId id = new PageId(hlc, writer, nextNumber++);
        store.write(id, value, value.length, null);
        return id.number();
    }

    /** Writes a page at once, whose children are saved. It is not kept in memory. */
    Child write(byte[] low, Page page) {
        PageId id = name(page);
        PageFormat.writePage(page, encoded.clear());
        store.write(id, encoded.array(), encoded.size(), null);
        return new Child(low, page.count(), id, null);
    }

    private PageId name(Page page) {
        boolean isPlain = page.isLeaf() && !page.run.hasLargeValues();
        return new PageId(hlc, writer, nextNumber++ | (isPlain ? PageId.PLAIN_LEAF : 0));
    }

    /** Frees a child with all pages and large values beneath it, and those of the changes that wait for it. */
    void drop(Child child, int height, Run changes) {
        if (child.id() != null && child.savedId().isPlainLeaf()) {
            free(child.savedId());
            freeValues(changes, 0, changes.count);
        } else {
            Page page = take(child, height);
            dropContent(page, page.run.under(changes, 0, changes.count, page.isLeaf()));
        }
    }

    /** @param seen the page's run with the changes above it. A value that a change hides is freed already */
    void dropContent(Page page, Run seen) {
        if (page.isLeaf()) {
            freeValues(seen, 0, seen.count);
        }
        for (int i = 0, from = 0; i < page.children.length; i++) {
            int to = page.endOfChanges(seen, i, from);
            drop(page.children[i], page.height - 1, seen.slice(from, to));
            from = to;
        }
    }

    /** Frees the large values of the entries {@code [from, to)}. */
    void freeValues(Run run, int from, int to) {
        for (int i = from; i < to; i++) {
            if (run.has(i, Run.EXTERNAL)) {
                free(run.valueId(i));
            }
        }
    }

    private void putValue(PageId id, byte[] value) {
        values.put(id, value);
        valueBytes += value.length;
    }

    private void removeValue(PageId id) {
        byte[] value = values.remove(id);
        valueBytes -= value == null ? 0 : value.length;
    }

    void free(PageId id) {
        byte[] value = values.get(id);
        if (undo.hasSavepoints()) {
            int freedCount = freed.size();
            undo.addAction(
                    value == null ? () -> freed.subList(freedCount, freed.size()).clear() : () -> putValue(id, value),
                    value == null ? 0 : value.length);
        }
        if (value == null) {
            freed.add(id);
        } else {
            removeValue(id);
        }
    }

    /** Writes what is new beneath a root, and frees what is replaced. Returns the root with the ids of its children. */
    Page save(Page root) {
        Page saved = saveChildren(root);
        if (!values.isEmpty()) {
            values.forEach((id, value) -> store.write(id, value, value.length, null));
        }
        for (int i = 0; i < freed.size(); i++) {
            store.free(freed.get(i));
        }
        forget();
        return saved;
    }

    private Page saveChildren(Page parent) {
        Child[] children = parent.children;
        for (int i = 0; i < children.length; i++) {
            Page unsaved = children[i].unsaved();
            if (unsaved != null) {
                Page page = saveChildren(unsaved);
                PageId id = name(page);
                PageFormat.writePage(page, encoded.clear());
                store.write(id, encoded.array(), encoded.size(), page);
                children = children == parent.children ? children.clone() : children;
                children[i] = new Child(children[i].low(), children[i].count(), id, null);
            }
        }
        return children == parent.children ? parent : new Page(parent.height, parent.run, children);
    }
}
