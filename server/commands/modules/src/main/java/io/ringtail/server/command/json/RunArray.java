package io.ringtail.server.command.json;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeShape;
import io.ringtail.server.command.json.RunIndex.Child;
import io.ringtail.server.command.json.RunIndex.Leaf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A large array of short elements, such as a vector. An entry for each element would take several times its text. So
 * neighbours share an entry, which is a <i>leaf</i> of a {@link RunIndex}. A leaf is one of:
 *
 * <ul>
 *   <li>a <i>run</i>: the text of an array of packed elements. It has up to {@link #RUN_SIZE_MAX} bytes, or one element;
 *   <li>the reference to one element that is a spread container or a long string. Such a leaf is never written again.
 * </ul>
 *
 * <p>Made by {@link JsonEntries} for one command; confined to its thread. A change through another instance outdates it.
 */
final class RunArray {
    /** A longer value would become a record of its own. */
    private static final int RUN_SIZE_MAX = TreeShape.USUAL.valueBytes();

    /** Fewer bytes of elements join a neighbouring run. */
    private static final int RUN_SIZE_MIN = RUN_SIZE_MAX / 3;

    /** An entry takes about 36 bytes beside its value. So longer elements gain little by sharing one. */
    private static final int MEAN_ELEMENT_SIZE_MAX = 64;

    private static final long NO_NUMBER = RunIndex.TOP;

    /** Says that a {@link Part} is a copy of the elements {@code [from, to)} of an array. */
    record Stretch(long id, long from, long to, boolean isRun) {}

    private final JsonEntries entries;
    private final Tree tree;
    private final long id;
    private final Budget budget;
    private final RunIndex index;

    RunArray(JsonEntries entries, Tree tree, long id, Budget budget) {
        this.entries = entries;
        this.tree = tree;
        this.id = id;
        this.budget = budget;
        this.index = new RunIndex(tree, id, entries::newNumber, budget);
    }

    /** Whether the elements of a packed array are short enough for runs. */
    static boolean suits(JsonValue array) {
        long count = 0;
        for (JsonValue each = array.firstPacked(); each != null; each = each.nextPacked()) {
            if (++count * MEAN_ELEMENT_SIZE_MAX >= array.size()) {
                return true;
            }
        }
        return false;
    }

    // ---- reading

    long count() {
        return index.count();
    }

    /**
     * A copy of the leaf that has an element. Its key is not that of an entry: the keys of an array's parts sort from its
     * end to its start. That is the order in which they can be written without changing each other's indexes.
     */
    Part partAt(long element, int depth) {
        Leaf leaf = index.find(element);
        byte[] text = read(leaf.number());
        byte[] key = index.key(~leaf.from()).copy();
        Stretch stretch = new Stretch(id, leaf.from(), leaf.to(), text[0] != JsonEntries.REFERENCE);
        return entries.withString(new Part(key, 0, depth, text, stretch));
    }

    private Tree moveTo(long number) {
        budget.spend(Budget.STEPS_OF_ENTRY);
        if (!tree.find(index.key(number))) {
            throw new IllegalStateException("the array " + id + " lacks its leaf " + number);
        }
        return tree;
    }

    private byte[] read(long number) {
        budget.spendOnText(moveTo(number).valueSize());
        return tree.value();
    }

    private boolean isShortRun(Leaf leaf) {
        return moveTo(leaf.number()).valueSize() <= RUN_SIZE_MAX && !JsonEntries.isAtReference(tree, 0);
    }

    /** Adds those elements of a run that lie in {@code [from, to)}. */
    private void addElements(Leaf leaf, long from, long to, List<JsonValue> into) {
        JsonValue each = JsonValue.detached(read(leaf.number())).firstPacked();
        for (long at = leaf.from(); each != null && at < to; each = each.nextPacked()) {
            if (at++ >= from) {
                into.add(each);
            }
        }
    }

    // ---- changing

    /** Fills the array, which is new, with the elements of a packed one. */
    void fill(JsonValue array) {
        Leaves leaves = new Leaves(RUN_SIZE_MAX, NO_NUMBER);
        for (JsonValue each = array.firstPacked(); each != null; each = each.nextPacked()) {
            leaves.add(each);
        }
        index.replace(0, 0, leaves.finish(), _ -> {});
    }

    /** Puts packed values in the place of the elements {@code [from, to)}, and removes all that lies in those. */
    void splice(long from, long to, List<JsonValue> values) {
        long valuesSize = sizeOf(values);
        boolean needsNeighbour = valuesSize > 0 && valuesSize < RUN_SIZE_MIN;
        List<JsonValue> elements = new ArrayList<>();
        long start = from;
        long end = to;
        Leaf left = from > 0 ? index.find(from - 1) : null;
        if (left != null && (left.to() > from || (needsNeighbour && isShortRun(left)))) {
            start = left.from();
            addElements(left, start, from, elements);
        }
        elements.addAll(values);
        Leaf right = to < count() ? index.find(to) : null;
        if (right != null && (right.from() < to || (needsNeighbour && start == from && isShortRun(right)))) {
            end = right.to();
            addElements(right, to, end, elements);
        }
        replaceLeaves(start, end, elements);
    }

    private void replaceLeaves(long from, long to, List<JsonValue> elements) {
        // An array mostly grows at its end, so runs are filled there. Elsewhere they get equal sizes, and room to grow.
        long size = sizeOf(elements);
        long runSize = to == count() ? RUN_SIZE_MAX : size / Math.ceilDiv(size + 1, RUN_SIZE_MAX);
        Leaf first = from < to ? index.find(from) : null;
        long spare = first != null && isShortRun(first) ? first.number() : NO_NUMBER;
        Leaves leaves = new Leaves((int) runSize, spare);
        elements.forEach(leaves::add);
        List<Child> written = leaves.finish();
        index.replace(from, to, written, number -> {
            if (number != spare || leaves.spareNumber == spare) {
                removeLeaf(number);
            }
        });
    }

    /** With a comma for each. */
    private static long sizeOf(List<JsonValue> elements) {
        long size = 0;
        for (JsonValue each : elements) {
            size += each.size() + 1;
        }
        return size;
    }

    private void removeLeaf(long number) {
        if (JsonEntries.isAtReference(moveTo(number), 0)) {
            entries.drop(EntryBytes.longAt(tree.value(), 1));
        }
        boolean ignored = tree.remove(index.key(number));
    }

    /** Writes elements into new leaves. */
    private final class Leaves {
        private final List<Child> written = new ArrayList<>();
        private final int runSize;

        /** The number of a replaced run, which the next run takes. Then most changes leave the inner nodes as they are. */
        private long spareNumber;

        private @Nullable EntryBytes run;
        private long runCount;

        /** @param runSize at which a run is ended */
        Leaves(int runSize, long spareNumber) {
            this.runSize = runSize;
            this.spareNumber = spareNumber;
        }

        void add(JsonValue element) {
            if (run != null && (run.size() >= runSize || run.size() + element.size() + 2 > RUN_SIZE_MAX)) {
                endRun();
            }
            if (entries.isTooLargeToPack(element)) {
                long inner = entries.spread(element);
                put(
                        entries.newNumber(),
                        new EntryBytes().addByte(JsonEntries.REFERENCE).addLong(inner),
                        1);
                return;
            }
            if (run == null) {
                run = new EntryBytes(Math.max(RUN_SIZE_MAX, element.size() + 2));
            }
            run.addByte(runCount++ == 0 ? '[' : ',').add(element.part.text, element.start, element.size());
        }

        private void endRun() {
            if (run != null) {
                put(spareNumber == NO_NUMBER ? entries.newNumber() : spareNumber, run.addByte(']'), runCount);
                spareNumber = NO_NUMBER;
                run = null;
                runCount = 0;
            }
        }

        private void put(long number, EntryBytes leaf, long count) {
            budget.spendFreely(2L * Budget.STEPS_OF_ENTRY + count);
            tree.put(index.key(number), leaf);
            written.add(new Child(number, count));
        }

        List<Child> finish() {
            endRun();
            return written;
        }
    }

    // ---- merging

    /** See {@link RunIndex#recount}. */
    void recount() {
        index.recount(number -> {
            if (!tree.find(index.key(number))) {
                return 0;
            }
            return JsonEntries.isAtReference(tree, 0)
                    ? 1
                    : JsonValue.detached(tree.value()).packedChildren().size();
        });
    }
}
