package io.ringtail.cluster.quorum;

import java.util.Arrays;
import java.util.function.IntFunction;

/** The entries of a message, in their order: which operation's target each is. Confined to the loop. */
final class Entries<O> {
    private static final int FIRST_CAPACITY = 64;

    O[] operations;
    byte[] targets = new byte[FIRST_CAPACITY];
    /**
     * The attempts that the entries belong to: until the message goes, an operation may have ended and become another.
     */
    int[] attempts = new int[FIRST_CAPACITY];

    int count;
    /** The epoch whose ring the entries were planned on. A message has only one. */
    long epoch;

    Entries(IntFunction<O[]> newArray) {
        operations = newArray.apply(FIRST_CAPACITY);
    }

    void clear() {
        // Operations that the pool has no room for must not stay alive here.
        Arrays.fill(operations, 0, count, null);
        count = 0;
    }

    void add(O operation, int attempt, int target) {
        if (count == operations.length) {
            operations = Arrays.copyOf(operations, 2 * count);
            targets = Arrays.copyOf(targets, 2 * count);
            attempts = Arrays.copyOf(attempts, 2 * count);
        }
        operations[count] = operation;
        attempts[count] = attempt;
        targets[count++] = (byte) target;
    }
}
