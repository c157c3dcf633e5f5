package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Machine;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * {@code table.sort}: quicksort with the median of three as its pivot. Java's sort would leave equal elements in
 * another order than Redis does. Both ends of a range are inclusive.
 */
record TableSort(Machine machine, Table table, @Nullable Object order) {
    static Object sort(Arguments call) {
        Table table = call.table(1);
        new TableSort(call.machine(), table, call.get(2) == null ? null : call.function(2)).sortAll();
        return Values.none();
    }

    /** Takes the smaller side first, so that few ranges wait. */
    private void sortAll() {
        ArrayDeque<int[]> ranges = new ArrayDeque<>();
        ranges.push(new int[] {1, table.length()});
        while (!ranges.isEmpty()) {
            int[] range = ranges.pop();
            int first = range[0];
            int last = range[1];
            int middle = (first + last) >>> 1;
            if (last > first) {
                putInOrder(first, last);
            }
            if (last - first > 1 && !putInOrder(first, middle)) {
                putInOrder(middle, last);
            }
            if (last - first > 2) {
                int split = partition(first, middle, last);
                int[] lower = {first, split - 1};
                int[] upper = {split + 1, last};
                boolean lowerIsSmaller = split - first < last - split;
                ranges.push(lowerIsSmaller ? upper : lower);
                ranges.push(lowerIsSmaller ? lower : upper);
            }
        }
    }

    private int partition(int first, int middle, int last) {
        Object pivot = table.get(middle);
        swap(middle, last - 1);
        int up = first;
        int down = last - 1;
        while (true) {
            while (isBefore(table.get(++up), pivot)) {
                requireConsistent(up <= last);
            }
            while (isBefore(pivot, table.get(--down))) {
                requireConsistent(down >= first);
            }
            if (down < up) {
                swap(last - 1, up);
                return up;
            }
            swap(up, down);
        }
    }

    private static void requireConsistent(boolean isInRange) {
        if (!isInRange) {
            throw LuaError.library("invalid order function for sorting");
        }
    }

    /** Returns whether the two elements had to change places. */
    private boolean putInOrder(int lower, int upper) {
        boolean isReversed = isBefore(table.get(upper), table.get(lower));
        if (isReversed) {
            swap(lower, upper);
        }
        return isReversed;
    }

    private boolean isBefore(@Nullable Object one, @Nullable Object other) {
        machine.budget().step(2);
        return order == null
                ? machine.operators().isLess(one, other, false)
                : Values.isTrue(machine.call(order, one, other));
    }

    private void swap(int one, int other) {
        Object value = table.get(one);
        table.set(one, table.get(other));
        table.set(other, value);
    }
}
