package io.ringtail.search.query;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * How near to each other the operands of a conjunction must stand. It holds if one position can be chosen for each
 * operand so that the positions are in the order, and at most {@code slop} other words lie among them. Immutable.
 */
public record Proximity(int slop, Order order) {
    public static final int ANY_SLOP = Integer.MAX_VALUE;

    public static final Proximity PHRASE = new Proximity(0, Order.INCREASING);

    public enum Order {
        /** The positions must only not all be the same. */
        ANY,
        /** INORDER. As in Redis, one word may serve two operands. */
        NOT_DECREASING,
        INCREASING
    }

    /** Null if neither a slop nor an order is asked for. */
    static @Nullable Proximity of(int slop, boolean isInOrder) {
        return slop == ANY_SLOP && !isInOrder
                ? null
                : new Proximity(slop, isInOrder ? Order.NOT_DECREASING : Order.ANY);
    }

    /** @param positions for each operand at least one, in increasing order and each once */
    public boolean holds(List<int[]> positions) {
        if (positions.size() < 2) {
            return true;
        }
        long widthMax = (long) slop + positions.size() - 1;
        return order == Order.ANY ? holdsInAnyOrder(positions, widthMax) : holdsInOrder(positions, widthMax);
    }

    /** For each position of the first operand, every other operand takes the earliest position that it may. */
    private boolean holdsInOrder(List<int[]> positions, long widthMax) {
        int step = order == Order.INCREASING ? 1 : 0;
        int[] cursors = new int[positions.size()];
        for (int first : positions.getFirst()) {
            int last = first;
            for (int operand = 1; operand < cursors.length && last - first <= widthMax; operand++) {
                int[] candidates = positions.get(operand);
                while (candidates[cursors[operand]] < last + step) {
                    if (++cursors[operand] == candidates.length) {
                        return false;
                    }
                }
                last = candidates[cursors[operand]];
            }
            if (last - first <= widthMax) {
                return true;
            }
        }
        return false;
    }

    /** Slides a window over the text, by advancing the operand that stands at its left edge. */
    private static boolean holdsInAnyOrder(List<int[]> positions, long widthMax) {
        int[] cursors = new int[positions.size()];
        // Among operands at the same position, the one with the nearest next position widens the window least.
        PriorityQueue<Integer> leftmost = new PriorityQueue<>(
                Comparator.<Integer>comparingInt(operand -> positions.get(operand)[cursors[operand]])
                        .thenComparingInt(operand -> positionAt(positions.get(operand), cursors[operand] + 1)));
        int right = 0;
        for (int operand = 0; operand < cursors.length; operand++) {
            leftmost.add(operand);
            right = Math.max(right, positions.get(operand)[0]);
        }
        while (true) {
            int operand = leftmost.remove();
            int[] candidates = positions.get(operand);
            int width = right - candidates[cursors[operand]];
            if (width > 0 && width <= widthMax) {
                return true;
            }
            if (++cursors[operand] == candidates.length) {
                return false;
            }
            right = Math.max(right, candidates[cursors[operand]]);
            leftmost.add(operand);
        }
    }

    private static int positionAt(int[] positions, int index) {
        return index < positions.length ? positions[index] : Integer.MAX_VALUE;
    }
}
