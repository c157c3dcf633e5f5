package io.ringtail.server.command.json;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeShape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Finds the leaf of a {@link RunArray} that has the element of an index. It is a counted B-tree whose nodes are entries
 * of the document's tree, because that tree counts entries and not the elements in them.
 *
 * <pre>
 *   key                                 value
 *   id of the array (8) · number (8)    height (1) · { number of a child (8) · elements beneath it (8) } …
 * </pre>
 *
 * <ol>
 *   <li>The top node has the number 0. The children of a node of height 1 are leaves.
 *   <li>Only the top may have no children. Other nodes are removed when they are empty, and are never joined.
 *   <li>Every change writes the top. So changes that did not know of each other conflict there, and their merge calls
 *       {@link #recount}.
 * </ol>
 *
 * <p>Made for one command; confined to its thread. A change through another instance outdates it.
 */
final class RunIndex {
    static final long TOP = 0;

    private static final int CHILD_SIZE = 2 * Long.BYTES;

    /** A longer value would become a record of its own. */
    private static final int CHILDREN_MAX = (TreeShape.USUAL.valueBytes() - 1) / CHILD_SIZE;

    /** A node or a leaf, and how many elements lie beneath it. */
    record Child(long number, long count) {}

    /** A leaf with the elements {@code [from, to)}. */
    record Leaf(long number, long from, long to) {}

    /** A node as it is stored. Nobody changes the array. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Node(byte[] bytes) {
        int height() {
            return bytes[0];
        }

        int size() {
            return bytes.length / CHILD_SIZE;
        }

        long number(int child) {
            return EntryBytes.longAt(bytes, 1 + child * CHILD_SIZE);
        }

        long count(int child) {
            return EntryBytes.longAt(bytes, 1 + child * CHILD_SIZE + Long.BYTES);
        }

        long count() {
            long count = 0;
            for (int i = 0; i < size(); i++) {
                count += count(i);
            }
            return count;
        }

        List<Child> children() {
            List<Child> children = new ArrayList<>(size());
            for (int i = 0; i < size(); i++) {
                children.add(new Child(number(i), count(i)));
            }
            return children;
        }
    }

    private static final Node EMPTY = new Node(new byte[] {1});

    private final Tree tree;
    private final long id;
    private final LongSupplier newNumbers;
    private final Budget budget;
    private final EntryBytes key = new EntryBytes(2 * Long.BYTES);

    private Node top;
    private long count;

    /** The node of height 1 that was used last, with its elements. A scan finds most of its leaves there. */
    private Node recent = EMPTY;

    private long recentFrom;
    private long recentTo;

    RunIndex(Tree tree, long id, LongSupplier newNumbers, Budget budget) {
        this.tree = tree;
        this.id = id;
        this.newNumbers = newNumbers;
        this.budget = budget;
        top = read(TOP);
        count = top.count();
    }

    /** The key of a node or a leaf. It is valid until the next call of any method. */
    EntryBytes key(long number) {
        return key.clear().addLong(id).addLong(number);
    }

    long count() {
        return count;
    }

    private Node read(long number) {
        budget.spend(Budget.STEPS_OF_ENTRY);
        return tree.find(key(number)) ? new Node(tree.value()) : EMPTY;
    }

    Leaf find(long index) {
        Objects.checkIndex(index, count);
        boolean isRecent = index >= recentFrom && index < recentTo;
        Node node = isRecent ? recent : top;
        long nodeFrom = isRecent ? recentFrom : 0;
        while (true) {
            int child = 0;
            long from = nodeFrom;
            while (index >= from + node.count(child)) {
                from += node.count(child++);
            }
            if (node.height() == 1) {
                recent = node;
                recentFrom = nodeFrom;
                recentTo = nodeFrom + node.count();
                return new Leaf(node.number(child), from, from + node.count(child));
            }
            node = read(node.number(child));
            nodeFrom = from;
        }
    }

    // ---- changing

    /**
     * Puts leaves in the place of those that have the elements {@code [from, to)}. Both bounds lie between leaves.
     *
     * @param replaced is told the number of each leaf that was there
     */
    void replace(long from, long to, List<Child> leaves, LongConsumer replaced) {
        int height = top.height();
        List<Child> children = replace(top, from, to, leaves, replaced);
        while (children.size() > CHILDREN_MAX) {
            children = write(newNumbers.getAsLong(), height++, children);
        }
        for (; height > 1 && children.size() == 1; height--) {
            long only = children.getFirst().number;
            children = read(only).children();
            boolean ignored = tree.remove(key(only));
        }
        writeTop(height, children);
    }

    /** Returns the new children of the node, which may be too many or none. The bounds count from its first element. */
    private List<Child> replace(Node node, long from, long to, List<Child> leaves, LongConsumer replaced) {
        List<Child> children = new ArrayList<>();
        boolean isPlaced = false;
        long start = 0;
        for (int i = 0; i < node.size(); start += node.count(i++)) {
            long end = start + node.count(i);
            boolean takesLeaves = !isPlaced && (from < end || (node.height() > 1 && i == node.size() - 1));
            boolean overlaps = start < to && end > from;
            List<Child> taken = takesLeaves ? leaves : List.of();
            isPlaced |= takesLeaves;
            if (node.height() == 1) {
                children.addAll(taken);
                if (overlaps) {
                    replaced.accept(node.number(i));
                    continue;
                }
            } else if (takesLeaves || overlaps) {
                Node child = read(node.number(i));
                List<Child> beneath = replace(child, from - start, to - start, taken, replaced);
                if (!beneath.equals(child.children())) {
                    children.addAll(write(node.number(i), child.height(), beneath));
                    continue;
                }
            }
            children.add(new Child(node.number(i), node.count(i)));
        }
        if (!isPlaced) {
            children.addAll(leaves);
        }
        return children;
    }

    /** Writes as many nodes as the children need, of equal size. The first has the given number. */
    private List<Child> write(long number, int height, List<Child> children) {
        int nodeCount = Math.ceilDiv(children.size(), CHILDREN_MAX);
        if (nodeCount == 0) {
            boolean ignored = tree.remove(key(number));
        }
        List<Child> nodes = new ArrayList<>(nodeCount);
        for (long i = 0; i < nodeCount; i++) {
            long own = i == 0 ? number : newNumbers.getAsLong();
            int from = (int) (i * children.size() / nodeCount);
            int to = (int) ((i + 1) * children.size() / nodeCount);
            nodes.add(
                    new Child(own, put(own, height, children.subList(from, to)).count()));
        }
        return nodes;
    }

    private void writeTop(int height, List<Child> children) {
        top = put(TOP, children.isEmpty() ? 1 : height, children);
        count = top.count();
        recentTo = recentFrom;
    }

    private Node put(long number, int height, List<Child> children) {
        budget.spendFreely(2L * Budget.STEPS_OF_ENTRY);
        EntryBytes value = new EntryBytes(1 + children.size() * CHILD_SIZE).addByte(height);
        children.forEach(child -> value.addLong(child.number).addLong(child.count));
        tree.put(key(number), value);
        return new Node(value.copy());
    }

    // ---- merging

    /**
     * Makes the nodes agree with the leaves after a merge, which may have taken each of them from another change.
     *
     * @param leafCounts gives the elements of the leaf of a number; 0 if there is none
     */
    void recount(LongUnaryOperator leafCounts) {
        if (top != EMPTY) {
            writeTop(top.height(), recount(top, leafCounts, new HashSet<>()));
        }
    }

    private List<Child> recount(Node node, LongUnaryOperator leafCounts, Set<Long> seen) {
        List<Child> children = new ArrayList<>();
        for (Child child : node.children()) {
            // A node that one change has split and another has not shares children with its new sibling.
            if (!seen.add(child.number)) {
                continue;
            }
            long elements =
                    node.height() == 1 ? leafCounts.applyAsLong(child.number) : recount(child.number, leafCounts, seen);
            if (elements > 0) {
                children.add(new Child(child.number, elements));
            }
        }
        return children;
    }

    private long recount(long number, LongUnaryOperator leafCounts, Set<Long> seen) {
        Node node = read(number);
        List<Child> children = recount(node, leafCounts, seen);
        if (!children.equals(node.children())) {
            List<Child> ignored = write(number, node.height(), children);
        }
        return children.stream().mapToLong(Child::count).sum();
    }
}
