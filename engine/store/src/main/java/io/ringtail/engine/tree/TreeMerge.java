package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges roots that were written without knowledge of each other, and leaves out what a deletion of the whole
 * collection has made void.
 *
 * <p>Entries merge as in an observed-remove set without tombstones (Bieniusa and others, "An optimized conflict-free
 * replicated set", 2012): an entry stays unless some root knows its version and lacks it. Subtrees that have no rival
 * in their range are kept unread, so the cost follows what was changed and not the size of the collection.
 *
 * <p>A root may refer to a page that the writer of another root has freed. That writer knew the page, so its root
 * tells all that the page could. Such a <i>gap</i> is ignored wherever a root that knows the page has no gap itself,
 * or one that is ignored already. Otherwise a root or a page has not arrived, and the merge fails.
 *
 * <p>Made for one merge; confined to the tree's thread.
 */
final class TreeMerge {
    private static final Comparator<byte[]> KEYS = Arrays::compareUnsigned;

    /** One of the roots. Its gaps are sorted by their least keys. */
    private record Side(Writers writers, Page root, NavigableMap<byte[], Piece> gaps) {
        @Nullable Piece gapAt(byte[] key) {
            Map.Entry<byte[], Piece> gap = gaps.floorEntry(key);
            return gap != null && gap.getValue().endsBehind(key) ? gap.getValue() : null;
        }
    }

    /** A subtree of one side. Its range ends before {@code high}, or nowhere if that is null. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Piece(Side side, Child child, byte @Nullable [] high, Page page) {
        byte[] low() {
            return child.low();
        }

        boolean endsBehind(byte[] key) {
            return high == null || KEYS.compare(key, high) < 0;
        }
    }

    /** An entry as one side has it. */
    private record Version(Run run, int index) {
        long hlc() {
            return run.hlc(index);
        }

        int writer() {
            return run.writer(index);
        }

        int compareTo(Version other) {
            int order = Long.compareUnsigned(hlc(), other.hlc());
            return order != 0 ? order : Integer.compare(writer(), other.writer());
        }
    }

    private record Opinion(Side side, @Nullable Version version) {
        boolean hasRemoved(Version other) {
            return side.writers.knows(other.hlc(), other.writer())
                    && (version == null || version.compareTo(other) != 0);
        }
    }

    private final PagedTree tree;
    private final MergeRule rule;
    private final PageStore store;
    private final List<Side> sides = new ArrayList<>();

    /** The chains of the roots. Each is a side that speaks only of its own keys, and knows what its root knows. */
    private final List<Side> chains = new ArrayList<>();


    /** Each page is read once: it may be freed at any moment. */
    private final Map<PageId, Optional<Page>> pages = new HashMap<>();

    private final Set<PageId> replaced = new LinkedHashSet<>();
    private final NavigableMap<byte[], Piece> kept = new TreeMap<>(KEYS);

    /** The keys of all pages that are not kept. */
    private final NavigableSet<byte[]> keys = new TreeSet<>(KEYS);

    private boolean hasVoid;

    TreeMerge(PagedTree tree, MergeRule rule) {
        this.tree = tree;
        this.rule = rule;
        this.store = tree.draft.store;
    }

    void merge(List<ChainedRoot> roots, long[] summary) {
        roots.forEach(root -> readSide(root, summary));
        for (Side side : chains) {
            Writers known = side.writers;
            for (int i = 0; i < known.count(); i++) {
                tree.writers.add(known.actor(i), hasVoid ? 0 : known.firstHlc(i), known.lastHlc(i));
            }
        }
        takeApart();
        checkGaps();
        replaced.forEach(tree.draft::free);
        tree.plant(skeleton());
        Map<byte[], List<byte[]>> conflicts = new TreeMap<>(KEYS);
        keys.forEach(key -> mergeKey(key, conflicts));
        conflicts.forEach((key, values) -> rule.resolve(tree, key, values));
        rule.finish(tree);
    }

    private void readSide(ChainedRoot chained, long[] summary) {
        Writers writers = new Writers();
        long[] own = sides.isEmpty() ? summary : new long[summary.length];
        Page root = PageFormat.readRoot(chained.root().duplicate(), writers, own, new Run(0, 0));
        sides.add(new Side(writers.through(chained.markHlc()), root, new TreeMap<>(KEYS)));
        Run changes = chained.changes();
        chains.add(new Side(writers, Page.leaf(changes), new TreeMap<>(KEYS)));
        for (int i = 0; i < changes.count; i++) {
            keys.add(changes.key(i));
        }
        rule.mergeSummary(summary, own);
        hasVoid |= writers.haveVoid(store);
    }

    // ---- pages

    /** Goes down level by level, and decides of each subtree whether it is kept or taken apart. */
    private void takeApart() {
        List<Piece> open = new ArrayList<>();
        for (Side side : sides) {
            open.add(new Piece(side, Child.of(Child.LEAST_KEY, side.root), null, side.root));
        }
        while (!open.isEmpty()) {
            int height = open.stream().mapToInt(piece -> piece.page.height).max().orElseThrow();
            Set<Page> rivals = rivals(open);
            List<Piece> next = new ArrayList<>();
            for (Piece piece : open) {
                if (piece.page.height < height) {
                    next.add(piece);
                } else if (hasVoid || piece.child.id() == null || rivals.contains(piece.page)) {
                    takeApart(piece, next);
                } else {
                    kept.put(piece.low(), piece);
                }
            }
            open = next;
        }
    }

    /** The pages whose range overlaps that of another page. */
    private static Set<Page> rivals(List<Piece> pieces) {
        pieces.sort(Comparator.comparing(Piece::low, KEYS));
        Set<Page> rivals = new HashSet<>();
        for (int i = 0; i < pieces.size(); i++) {
            Piece piece = pieces.get(i);
            for (int j = i + 1; j < pieces.size() && piece.endsBehind(pieces.get(j).low()); j++) {
                if (piece.page != pieces.get(j).page) {
                    rivals.add(piece.page);
                    rivals.add(pieces.get(j).page);
                }
            }
        }
        return rivals;
    }

    private void takeApart(Piece piece, List<Piece> into) {
        Page page = piece.page;
        if (piece.child.id() != null && page != Page.EMPTY) {
            replaced.add(piece.child.savedId());
        }
        for (int i = 0; i < page.run.count; i++) {
            keys.add(page.run.key(i));
        }
        for (int i = 0; i < page.children.length; i++) {
            Optional<Page> beneath = read(page, i);
            byte[] high = i + 1 < page.children.length ? page.children[i + 1].low() : piece.high;
            Piece part = new Piece(piece.side, page.children[i], high, beneath.orElse(Page.EMPTY));
            if (beneath.isPresent()) {
                into.add(part);
            } else {
                piece.side.gaps.put(part.low(), part);
            }
        }
    }

    /** All beneath a void page is void, too. */
    private Optional<Page> read(Page parent, int child) {
        try {
            Optional<Page> page = pages.computeIfAbsent(parent.children[child].savedId(), id ->
                    Optional.ofNullable(isVoid(id.hlc(), id.writer()) ? Page.EMPTY : store.page(id)));
            PageFormat.check(page.orElse(Page.EMPTY).height < parent.height, "its height does not fit its parent");
            return page;
        } catch (RuntimeException e) {
            tree.draft.expectChildren(parent);
            throw e;
        }
    }

    private boolean isVoid(long hlc, int writer) {
        return hasVoid && store.isVoid(hlc, tree.writers.actorOf(writer));
    }

    /** The sides without a gap become fewer only where a gap begins, so those places are checked. */
    private void checkGaps() {
        for (byte[] place : sides.stream().flatMap(side -> side.gaps.keySet().stream()).toList()) {
            List<Side> told = new ArrayList<>();
            List<Side> open = new ArrayList<>(sides);
            while (!open.isEmpty()) {
                if (!open.removeIf(side -> isToldBy(told, side.gapAt(place)) && told.add(side))) {
                    throw store.missing();
                }
            }
        }
    }

    private static boolean isToldBy(List<Side> told, @Nullable Piece gap) {
        PageId id = gap == null ? null : gap.child.savedId();
        return id == null || told.stream().anyMatch(side -> side.writers.knows(id.hlc(), id.writer()));
    }

    private record Subtree(Child child, int height) {}

    /** A tree of the kept subtrees, with empty leaves between them. */
    private Page skeleton() {
        List<Subtree> row = new ArrayList<>();
        byte[] end = Child.LEAST_KEY;
        for (Piece piece : kept.values()) {
            if (end != null && !Arrays.equals(end, piece.low())) {
                row.add(new Subtree(Child.of(end, Page.EMPTY), 0));
            }
            row.add(new Subtree(piece.child, piece.page.height));
            end = piece.high;
        }
        if (end != null) {
            row.add(new Subtree(Child.of(end, Page.EMPTY), 0));
        }
        int top = row.stream().mapToInt(Subtree::height).max().orElseThrow();
        for (int height = 0; height < top; height++) {
            row = withParents(row, height);
        }
        return new Page(top + 1, Run.EMPTY, row.stream().map(Subtree::child).toList());
    }

    /** Gives the subtrees of one height parents. */
    private List<Subtree> withParents(List<Subtree> row, int height) {
        List<Subtree> above = new ArrayList<>();
        List<Child> group = new ArrayList<>();
        for (int i = 0; i <= row.size(); i++) {
            if (i < row.size() && row.get(i).height == height) {
                group.add(row.get(i).child);
                continue;
            }
            if (!group.isEmpty()) {
                tree.balancer.split(group.getFirst().low(), new Page(height + 1, Run.EMPTY, group))
                        .forEach(parent -> above.add(new Subtree(parent, height + 1)));
                group.clear();
            }
            if (i < row.size()) {
                above.add(row.get(i));
            }
        }
        return above;
    }

    // ---- entries

    private void mergeKey(byte[] key, Map<byte[], List<byte[]>> conflicts) {
        List<Opinion> opinions = new ArrayList<>(sides.size());
        sides.forEach(side -> ask(side, key, opinions));
        for (Side chain : chains) {
            if (chain.root.run.search(0, key, 0, key.length) >= 0) {
                ask(chain, key, opinions);
            }
        }
        NavigableSet<Version> left = new TreeSet<>((a, b) -> b.compareTo(a));
        for (Opinion opinion : opinions) {
            Version version = opinion.version;
            if (version != null
                    && !isVoid(version.hlc(), version.writer())
                    && opinions.stream().noneMatch(other -> other.hasRemoved(version))) {
                left.add(version);
            }
        }
        if (left.size() > 1) {
            conflicts.put(key, left.stream().map(version -> tree.value(version.run, version.index)).toList());
        }
        Version latest = left.pollFirst();
        left.forEach(lost -> tree.freeValue(lost.run, lost.index));
        if (latest == null) {
            tree.adopt(new EntryBytes(key.length).add(key), null, 0);
        } else {
            tree.adopt(new EntryBytes(key.length).add(key), latest.run, latest.index);
            tree.writers.add(tree.writers.actorOf(latest.writer()), latest.hlc(), latest.hlc());
        }
    }

    /** Adds what a side has at a key, unless that lies in a gap. */
    private void ask(Side side, byte[] key, List<Opinion> opinions) {
        Page page = side.root;
        while (page != null) {
            int found = page.run.search(0, key, 0, key.length);
            if (found >= 0 || page.isLeaf()) {
                boolean isThere = found >= 0 && !page.run.has(found, Run.REMOVES);
                opinions.add(new Opinion(side, isThere ? new Version(page.run, found) : null));
                return;
            }
            page = read(page, page.childOf(key, key.length)).orElse(null);
        }
        if (side.gapAt(key) == null) {
            throw store.missing();
        }
    }
}
