package io.ringtail.engine.tree;

import java.util.Arrays;

/**
 * The version vector of a root: it knows all changes of each actor through that actor's last HLC. Nothing in the tree
 * by the actor is older than its first HLC, which is 0 if the tree has nothing by it.
 *
 * <p>Entries and pages name their actor by a 32-bit hash, the <i>writer</i>. Reusable; confined to one thread.
 */
final class Writers {
    private static final int FIRST = 1;
    private static final int LAST = 2;
    private static final int WIDTH = 3;

    private long[] numbers = new long[WIDTH];
    private int count;

    static int writerOf(long actor) {
        long mixed = actor * 0x9E3779B97F4A7C15L;
        return (int) ((mixed ^ mixed >>> 29) * 0xD6E8FEB86659FD93L >>> Integer.SIZE);
    }

    void clear() {
        count = 0;
    }

    Writers copyOf(Writers other) {
        numbers = other.numbers.clone();
        count = other.count;
        return this;
    }

    /** What it knows of the changes through a time. */
    Writers through(long hlc) {
        Writers earlier = new Writers().copyOf(this);
        for (int i = 0; i < count; i++) {
            earlier.numbers[WIDTH * i + LAST] = Long.compareUnsigned(lastHlc(i), hlc) < 0 ? lastHlc(i) : hlc;
        }
        return earlier;
    }

    int count() {
        return count;
    }

    long actor(int index) {
        return numbers[WIDTH * index];
    }

    long firstHlc(int index) {
        return numbers[WIDTH * index + FIRST];
    }

    long lastHlc(int index) {
        return numbers[WIDTH * index + LAST];
    }

    /** Widens what is known of an actor. */
    void add(long actor, long firstHlc, long lastHlc) {
        int at = 0;
        while (at < WIDTH * count && numbers[at] != actor) {
            at += WIDTH;
        }
        if (at == WIDTH * count) {
            count++;
            numbers = at < numbers.length ? numbers : Arrays.copyOf(numbers, 2 * at);
            numbers[at] = actor;
            numbers[at + FIRST] = 0;
            numbers[at + LAST] = 0;
        }
        // Less one, 0 is the greatest number.
        if (Long.compareUnsigned(firstHlc - 1, numbers[at + FIRST] - 1) < 0) {
            numbers[at + FIRST] = firstHlc;
        }
        if (Long.compareUnsigned(lastHlc, numbers[at + LAST]) > 0) {
            numbers[at + LAST] = lastHlc;
        }
    }

    boolean knows(long hlc, int writer) {
        int index = indexOf(writer);
        return index >= 0 && Long.compareUnsigned(hlc, lastHlc(index)) <= 0;
    }

    long actorOf(int writer) {
        int index = indexOf(writer);
        PageFormat.check(index >= 0, "its root does not know its writer");
        return actor(index);
    }

    private int indexOf(int writer) {
        for (int i = 0; i < count; i++) {
            if (writerOf(actor(i)) == writer) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the tree may have something that a deletion of the whole collection has seen. */
    boolean haveVoid(VoidChanges voids) {
        for (int i = 0; i < count; i++) {
            if (firstHlc(i) != 0 && voids.isVoid(firstHlc(i), actor(i))) {
                return true;
            }
        }
        return false;
    }
}
