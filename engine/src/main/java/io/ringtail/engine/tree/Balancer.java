package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Keeps the pages of a {@link Tree} within their {@link TreeShape}: passes waiting changes down, splits what is too
 * large and joins what is too small. It replaces pages and never changes one, so a page keeps its range for life.
 * Confined to the tree's thread.
 */
final class Balancer {
    private final TreeShape shape;
    private final Draft draft;

    Balancer(TreeShape shape, Draft draft) {
        this.shape = shape;
        this.draft = draft;
    }

    /** A root with the same keys that is small enough. */
    Page balance(Page given) {
        Page root = given;
        while (true) {
            root = root.isLeaf() ? root : new Inner(root).drain(shape.rootBytes());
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

    /** An inner page while it is rebuilt. */
    private final class Inner {
        private final int height;
        private final List<Child> children;
        private Run changes;

        Inner(Page page) {
            height = page.height;
            children = new ArrayList<>(Arrays.asList(page.children));
            changes = page.run;
        }

        int firstChange(int child) {
            if (child == children.size()) {
                return changes.count;
            }
            byte[] low = children.get(child).low();
            return changes.ceiling(0, low, low.length);
        }

        Page drain(int bytesMax) {
            for (int child = nextToFill(bytesMax); child >= 0; child = nextToFill(bytesMax)) {
                int ignored = replace(child, 1, take(child));
            }
            int index = 0;
            while (index < children.size() && children.size() > 1) {
                if (isSmall(children.get(index))) {
                    int left = Math.min(index, children.size() - 2);
                    int made = replace(left, 2, join(take(left), take(left + 1)));
                    index = made == 1 ? left : left + made;
                } else {
                    index++;
                }
            }
            return new Page(height, changes, children);
        }

        /**
         * The child that gets its changes next; -1 for none. A child whose keys are all removed always gets them:
         * behind the head of a queue no later change would bring them down.
         */
        private int nextToFill(int bytesMax) {
            int fullest = -1;
            int mostBytes = 0;
            for (int i = 0, from = 0; from < changes.count; i++) {
                int to = firstChange(i + 1);
                if (from < to && children.get(i).count() + changes.added(from, to) == 0) {
                    return i;
                }
                if (changes.size(from, to) > mostBytes) {
                    fullest = i;
                    mostBytes = changes.size(from, to);
                }
                from = to;
            }
            return changes.size() > bytesMax ? fullest : -1;
        }

        /** A child's page with the changes that waited for it here. */
        private Page take(int child) {
            int from = firstChange(child);
            int to = firstChange(child + 1);
            Page page = under(draft.take(children.get(child), height - 1), changes, from, to);
            changes = changes.without(from, to);
            return page;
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
            Page drained = page.isLeaf() ? page : new Inner(page).drain(shape.pageBytes());
            List<Child> made = split(children.get(first).low(), drained);
            children.subList(first, first + count).clear();
            children.addAll(first, made);
            return made.size();
        }
    }
}
