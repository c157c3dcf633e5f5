package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A stored root with the deltas of its chain. These are changes that wait above the root, as the root's own changes
 * wait above its pages. They name keys and no ranks, so they mean the same when pages are void or freed.
 *
 * @param markHlc the root's page has the changes through this time, and the deltas have the later ones
 * @param deltas the entries of each, in the order in which they were made. The first deltas may be left out if they are
 *     void, or if the pages of another root have them
 */
public record ChainedRoot(ByteBuffer root, long markHlc, List<ByteBuffer> deltas) {
    /** A root whose page has all changes. */
    public static ChainedRoot of(ByteBuffer root) {
        return new ChainedRoot(root, -1, List.of());
    }

    /** The last change of each key. It replaces a key if the first change did. */
    Run changes() {
        EntryBytes bytes =
                new EntryBytes(deltas.stream().mapToInt(ByteBuffer::remaining).sum());
        deltas.forEach(delta -> bytes.add(delta.array(), delta.arrayOffset() + delta.position(), delta.remaining()));
        return lastChanges(bytes);
    }

    /** The same of entries in the order in which they were made. */
    static Run lastChanges(EntryBytes bytes) {
        Run all = new Run(0, 0).read(bytes.array(), 0, bytes.size());
        Integer[] order = new Integer[all.count];
        Arrays.setAll(order, index -> index);
        // The sort is stable, so the changes of one key stay in their order.
        Arrays.sort(order, (a, b) -> compare(all, a, b));
        Run last = new Run(0, 0);
        for (int first = 0, end = 1; first < order.length; first = end++) {
            while (end < order.length && compare(all, order[first], order[end]) == 0) {
                end++;
            }
            last.append(all, order[end - 1], order[end - 1] + 1);
            last.replaces(last.count - 1, all.has(order[first], Run.REPLACES));
        }
        return last;
    }

    private static int compare(Run run, int a, int b) {
        return run.compare(a, run.bytes, run.keyOffset(b), run.keySize(b));
    }
}
