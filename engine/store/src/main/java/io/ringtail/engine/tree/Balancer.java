package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pages of a {@link Tree} within their {@link TreeShape}: passes waiting changes down, splits what is too
 * large and joins what is too small. It replaces pages and never changes one, so a page keeps its range for life.
 *
 * <p>Queues and streams grow at one end, and three rules keep them from writing an entry again and again. A large batch
 * for one child does not wait in an inner page. A leaf that grows at its end leaves its last entry to a new neighbor,
 * which the next batch rewrites instead. And values that reach a leaf before they were saved go into their entries.
 *
 * <p>Confined to the tree's thread.
 */
final class Balancer {
    /** The most that the ten bits of an entry's head can say. */
    private static final int INLINE_BYTES_MAX = 1023;

    /** Fewer unsaved values are no batch: each later change of their leaf would write them again. */
    private static final int INLINED_COUNT_MIN = 4;

    /**
     * When a balancing has rewritten so many leaves for each child that a page may have, small batches stay above their
     * leaves, however large that page gets. Otherwise a long chain of scattered changes would bring the whole tree onto
     * the heap. The next change that reaches such a page passes them down.
     */
    private static final int LEAVES_PER_FANOUT = 32;

    /** Where the changes of a leaf lie. */
    private enum Growth {
        BEFORE,
        AMONG,
        BEHIND
    }

    private final TreeShape shape;
    private final Draft draft;
    private int rewrittenLeafCount;

    Balancer(TreeShape shape, Draft draft) {
        this.shape = shape;
        this.draft = draft;
    }

    /** A root with the same keys that is small enough. */
    Page balance(Page given) {
        Page root = given;
        rewrittenLeafCount = 0;
        while (true) {
            root = root.isLeaf() ? root : new Inner(root).drain(shape.rootBytes(), Integer.MAX_VALUE);
            Page only = root.children.length == 1 ? root.children[0].unsaved() : null;
            if (!fitsRoot(root, 1)) {
                root = new Page(root.height + 1, Run.EMPTY, split(Child.LEAST_KEY, root));
            } else if (only != null && fitsRoot(only, 2)) {
                root = under(only, root.run, 0, root.run.count);
            } else {
                return root;
            }
        }
    }

    /**
     * A page without its entries of the ranks {@code [from, to)}. Only the pages at the ends of the range are written
     * anew. Those between them are freed, with their large values. Of their leaves only those are read that may have
     * such values.
     */
    Page cut(Page page, long from, long to) {
        if (!page.isLeaf()) {
            return new Inner(page).cut(from, to);
        }
        draft.freeValues(page.run, (int) from, (int) to);
        return to - from == page.run.count ? Page.EMPTY : Page.leaf(page.run.without((int) from, (int) to));
    }

    private boolean fitsRoot(Page page, int times) {
        return page.isLeaf()
                ? times * page.run.size() <= shape.rootBytes()
                : 2 * times * page.children.length <= shape.fanout() && times * page.boundBytes() <= shape.rootBytes();
    }

    private static Page under(Page page, Run changes, int from, int to) {
        return new Page(page.height, page.run.under(changes, from, to, page.isLeaf()), page.children);
    }

    private boolean isSmall(Child child) {
        Page page = child.unsaved();
        if (page == null) {
            return false;
        }
        return page.isLeaf() ? 4 * page.run.size() < shape.pageBytes() : 4 * page.children.length <= shape.fanout();
    }

    /** One page or several, of about equal size, in place of a page of any size. */
    List<Child> split(byte[] low, Page page) {
        return page.isLeaf() ? splitLeaf(low, page) : splitInner(low, page);
    }

    private List<Child> splitLeaf(byte[] firstLow, Page leaf) {
        Run run = leaf.run;
        if (run.size() <= shape.pageBytes()) {
            return List.of(Child.of(firstLow, leaf));
        }
        int wantedBytes = run.size() / Math.ceilDiv(run.size(), shape.pageBytes());
        List<Child> parts = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= run.count; to++) {
            if (to == run.count || run.size(from, to) >= wantedBytes) {
                parts.add(Child.of(from == 0 ? firstLow : boundBefore(run, from), Page.leaf(run.slice(from, to))));
                from = to;
            }
        }
        return parts;
    }

    /** The shortest key that parts an entry from the one before it. */
    private static byte[] boundBefore(Run run, int index) {
        byte[] key = run.key(index);
        return Arrays.copyOf(key, Arrays.mismatch(run.key(index - 1), key) + 1);
    }

    private List<Child> splitInner(byte[] low, Page page) {
        int count = page.children.length;
        if (count <= shape.fanout()) {
            return List.of(Child.of(low, page));
        }
        Inner inner = new Inner(page);
        List<Child> parts = new ArrayList<>();
        for (int from = 0, left = Math.ceilDiv(count, shape.fanout()); left > 0; left--) {
            int to = from + (count - from) / left;
            Run changes = page.run.slice(inner.firstChange(from), inner.firstChange(to));
            Page part = new Page(page.height, changes, Arrays.copyOfRange(page.children, from, to));
            parts.add(Child.of(page.children[from].low(), part));
            from = to;
        }
        return parts;
    }

    private static Growth growth(Page page, Run batch) {
        Run own = page.run;
        if (!page.isLeaf() || own.count == 0 || batch.count == 0 || batch.added(0, batch.count) < batch.count) {
            return Growth.AMONG;
        }
        int last = batch.count - 1;
        if (own.compare(0, batch.bytes, batch.keyOffset(last), batch.keySize(last)) > 0) {
            return Growth.BEFORE;
        }
        boolean isBehind = own.compare(own.count - 1, batch.bytes, batch.keyOffset(0), batch.keySize(0)) < 0;
        return isBehind ? Growth.BEHIND : Growth.AMONG;
    }

    /** The same changes, with unsaved values of moderate size in their entries. These values are never written. */
    private Run inlined(Run batch) {
        int count = 0;
        int bytes = 0;
        for (int i = 0; i < batch.count; i++) {
            byte[] value = inlinable(batch, i);
            count += value == null ? 0 : 1;
            bytes += value == null ? 0 : value.length;
        }
        if (count < INLINED_COUNT_MIN) {
            return batch;
        }
        Run made = new Run(batch.size() + bytes, batch.count);
        EntryBytes entry = new EntryBytes();
        for (int i = 0; i < batch.count; i++) {
            byte[] value = inlinable(batch, i);
            if (value == null) {
                made.append(batch, i, i + 1);
            } else {
                entry.clear().addInt(Run.head(0, batch.keySize(i), value.length));
                entry.add(batch.bytes, batch.keyOffset(i), batch.keySize(i)).add(value);
                entry.addLong(batch.hlc(i)).addInt(batch.writer(i));
                made.replace(made.count, made.count, entry.array(), 0, entry.size());
                draft.free(batch.valueId(i));
            }
        }
        return made;
    }

    private byte @Nullable [] inlinable(Run batch, int index) {
        byte[] value = draft.unsavedValue(batch, index);
        return value != null && value.length <= Math.min(INLINE_BYTES_MAX, shape.pageBytes() / 3) ? value : null;
    }

    /** An inner page while it is rebuilt. */
    private final class Inner {
        private final int height;
        private final List<Child> children;
        /** Small leaves that are meant to grow, and are not joined. */
        private final List<Child> growingEnds = new ArrayList<>(0);
        private final Run changes;

        /**
         * The changes that have gone down, always all of a child. They stay in the run until the end, because a long
         * chain would otherwise be copied once for each child.
         */
        private final BitSet taken = new BitSet(0);

        private int waitingBytes;

        Inner(Page page) {
            height = page.height;
            children = new ArrayList<>(Arrays.asList(page.children));
            changes = page.run;
            waitingBytes = changes.size();
        }

        int firstChange(int child) {
            if (child == children.size()) {
                return changes.count;
            }
            byte[] low = children.get(child).low();
            return changes.ceiling(0, low, low.length);
        }

        /** @param batchBytes of the changes for one child, from which on they do not wait here */
        Page drain(int bytesMax, int batchBytes) {
            for (int child = nextToFill(bytesMax, batchBytes); child >= 0; child = nextToFill(bytesMax, batchBytes)) {
                fill(child);
            }
            int index = 0;
            while (index < children.size() && children.size() > 1) {
                if (isSmall(children.get(index)) && !growingEnds.contains(children.get(index))) {
                    int left = Math.min(index, children.size() - 2);
                    int made = replace(left, 2, join(take(left), take(left + 1)));
                    index = made == 1 ? left : left + made;
                } else {
                    index++;
                }
            }
            return new Page(height, changes.without(taken), children);
        }

        /**
         * The child that gets its changes next; -1 for none. A child whose keys are all removed always gets them:
         * behind the head of a queue no later change would bring them down.
         */
        private int nextToFill(int bytesMax, int batchBytes) {
            int fullest = -1;
            int mostBytes = 0;
            for (int i = 0, from = 0; from < changes.count; i++) {
                int to = firstChange(i + 1);
                if (areWaiting(from, to)) {
                    if (children.get(i).count() + changes.added(from, to) == 0) {
                        return i;
                    }
                    if (changes.size(from, to) > mostBytes) {
                        fullest = i;
                        mostBytes = changes.size(from, to);
                    }
                }
                from = to;
            }
            return waitingBytes > bytesMax || mostBytes >= batchBytes ? fullest : -1;
        }

        /** @param from the first change of a child, and {@code to} that of the next child */
        private boolean areWaiting(int from, int to) {
            return from < to && !taken.get(from);
        }

        /** A child that has lost all its keys keeps its range, until {@link #drain} joins it with a neighbor. */
        Page cut(long from, long to) {
            long before = 0;
            for (int i = 0; i < children.size() && before < to; ) {
                long count = children.get(i).count() + changes.added(firstChange(i), firstChange(i + 1));
                long first = Math.max(from - before, 0);
                long end = Math.min(to - before, count);
                before += count;
                if (first >= end) {
                    i++;
                } else if (end - first == count) {
                    empty(i++);
                } else {
                    i += replace(i, 1, Balancer.this.cut(take(i), first, end));
                }
            }
            return new Page(height, changes.without(taken), children);
        }

        private void empty(int child) {
            draft.drop(children.get(child), height - 1, takeChanges(child));
            byte[] low = children.get(child).low();
            Child empty = Child.of(low, Page.EMPTY);
            for (int level = 1; level < height; level++) {
                empty = Child.of(low, new Page(level, Run.EMPTY, List.of(empty)));
            }
            children.set(child, empty);
        }

        private void fill(int child) {
            Page before = draft.take(children.get(child), height - 1);
            rewrittenLeafCount += before.isLeaf() ? 1 : 0;
            Run batch = takeChanges(child);
            Growth growth = growth(before, batch);
            if (growth == Growth.AMONG) {
                int ignored = replace(child, 1, under(before, batch, 0, batch.count));
                return;
            }
            Run run = before.run.under(inlined(batch), 0, batch.count, true);
            if (run.size() < shape.rootBytes()) {
                int ignored = replace(child, 1, Page.leaf(run));
                return;
            }
            byte[] low = children.remove(child).low();
            int cut = growth == Growth.BEFORE ? 1 : run.count - 1;
            List<Child> left = splitLeaf(low, Page.leaf(run.slice(0, cut)));
            List<Child> right = splitLeaf(boundBefore(run, cut), Page.leaf(run.slice(cut, run.count)));
            growingEnds.addAll(growth == Growth.BEFORE ? left : right);
            children.addAll(child, right);
            children.addAll(child, left);
        }

        private Run takeChanges(int child) {
            int from = firstChange(child);
            int to = firstChange(child + 1);
            if (!areWaiting(from, to)) {
                return Run.EMPTY;
            }
            taken.set(from, to);
            waitingBytes -= changes.size(from, to);
            return changes.slice(from, to);
        }

        /** A child's page with the changes that waited for it here. */
        private Page take(int child) {
            Page page = draft.take(children.get(child), height - 1);
            Run batch = takeChanges(child);
            return under(page, batch, 0, batch.count);
        }

        private Page join(Page left, Page right) {
            Run run = new Run(left.run.size() + right.run.size(), left.run.count + right.run.count);
            List<Child> both = new ArrayList<>(Arrays.asList(left.children));
            both.addAll(Arrays.asList(right.children));
            run.append(left.run, 0, left.run.count).append(right.run, 0, right.run.count);
            return new Page(left.height, run, both);
        }

        /** Returns how many children the page has become. */
        private int replace(int first, int count, Page page) {
            boolean sparesLeaves = page.height == 1 && rewrittenLeafCount > LEAVES_PER_FANOUT * shape.fanout();
            int bytesMax = sparesLeaves ? Integer.MAX_VALUE : shape.pageBytes();
            Page drained = page.isLeaf() ? page : new Inner(page).drain(bytesMax, shape.pageBytes() / 4 * 3);
            List<Child> made = split(children.get(first).low(), drained);
            children.subList(first, first + count).clear();
            children.addAll(first, made);
            return made.size();
        }
    }
}
