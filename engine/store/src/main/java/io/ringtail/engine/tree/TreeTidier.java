package io.ringtail.engine.tree;

/**
 * Takes out of a {@link ResidentTree} the leaves that a command has left empty or small. It reads no page, so it
 * leaves alone what only a stored neighbor could take over. Stateless.
 */
final class TreeTidier {
    private TreeTidier() {}

    static boolean isSmall(Leaf leaf, TreeMemory memory) {
        return 4 * leaf.usedBytes < memory.shape.leafBytes() && leaf.parent != null;
    }

    static void tidy(ResidentTree tree, Leaf leaf) {
        Inner parent = leaf.parent;
        if (parent == null || leaf.isFreed()) {
            return;
        }
        if (leaf.count == 0) {
            for (Inner inner = parent; inner != null; inner = inner.parent) {
                removeEmptyChildren(tree, inner);
            }
        } else if (!join(tree, parent, parent.indexOf(leaf) - 1) && !join(tree, parent, parent.indexOf(leaf))) {
            return;
        }
        tree.moveCount++;
        while (tree.root instanceof Inner top && top.childCount == 1 && !(top.children[0] instanceof Stub)) {
            Node only = top.children[0];
            tree.touch(only);
            top.remove(0, tree.memory);
            tree.root = only;
        }
    }

    /** Joins a leaf and the next one if both are in memory, and leave room together. */
    private static boolean join(ResidentTree tree, Inner parent, int index) {
        if (index < 0
                || index + 1 == parent.childCount
                || !(parent.children[index] instanceof Leaf left)
                || !(parent.children[index + 1] instanceof Leaf right)
                || 4 * (left.usedBytes + right.usedBytes) > 3 * tree.memory.shape.leafBytes()) {
            return false;
        }
        tree.touch(left);
        tree.touch(right);
        left.append(right, tree.memory);
        parent.counts[index] += right.count;
        parent.remove(index + 1, tree.memory);
        tree.free(right);
        return true;
    }

    /** The range of a removed child goes to the child before it, and that of the first child to the next. */
    private static void removeEmptyChildren(ResidentTree tree, Inner inner) {
        for (int index = inner.childCount - 1; index >= 0 && inner.childCount > 1; index--) {
            Node child = inner.children[index];
            if (inner.counts[index] == 0 && isInMemory(child) && (index > 0 || mayLower(inner.children[1]))) {
                byte[] low = inner.lows[index];
                touchAll(tree, child);
                inner.remove(index, tree.memory);
                tree.free(child);
                if (index == 0) {
                    lower(tree, inner, low);
                }
            }
        }
    }

    private static boolean isInMemory(Node node) {
        for (int i = 0; node instanceof Inner inner && i < inner.childCount; i++) {
            if (!isInMemory(inner.children[i])) {
                return false;
            }
        }
        return !(node instanceof Stub);
    }

    private static void touchAll(ResidentTree tree, Node node) {
        tree.touch(node);
        for (int i = 0; node instanceof Inner inner && i < inner.childCount; i++) {
            touchAll(tree, inner.children[i]);
        }
    }

    /** An inner page repeats its least key for its first child, so it has to be written again when that changes. */
    private static boolean mayLower(Node node) {
        return node.height() == 0 || (node instanceof Inner inner && mayLower(inner.children[0]));
    }

    private static void lower(ResidentTree tree, Inner inner, byte[] low) {
        tree.touch(inner);
        inner.setLow(0, low, tree.memory);
        if (inner.children[0] instanceof Inner first) {
            lower(tree, first, low);
        }
    }
}
