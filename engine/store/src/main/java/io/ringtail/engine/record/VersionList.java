package io.ringtail.engine.record;

import java.util.Arrays;

/**
 * A short list of versions, each with one number beside it. The subclass decides the order, and what the number means.
 * Reusable and mutable; confined to one thread at a time.
 */
public abstract class VersionList {
    private static final int ACTOR = 0;
    private static final int HLC = 1;
    private static final int NUMBER = 2;
    private static final int WIDTH = 3;
    private static final long[] NONE = new long[0];

    private long[] rows = NONE;
    private int size;

    VersionList() {}

    public final int size() {
        return size;
    }

    public final boolean isEmpty() {
        return size == 0;
    }

    public final long actor(int index) {
        return rows[WIDTH * index + ACTOR];
    }

    public final long hlc(int index) {
        return rows[WIDTH * index + HLC];
    }

    final long number(int index) {
        return rows[WIDTH * index + NUMBER];
    }

    /** Compares the version at an index with another version. */
    final int compare(int index, long hlc, long actor) {
        return Versions.compare(hlc(index), actor(index), hlc, actor);
    }

    /** Returns the index of exactly this version; -1 if it is not there. */
    final int find(long hlc, long actor) {
        for (int i = 0; i < size; i++) {
            if (hlc(i) == hlc && actor(i) == actor) {
                return i;
            }
        }
        return -1;
    }

    final boolean isSameAs(VersionList other) {
        boolean isSame = size == other.size;
        for (int i = 0; isSame && i < WIDTH * size; i++) {
            isSame = rows[i] == other.rows[i];
        }
        return isSame;
    }

    final void clear() {
        size = 0;
    }

    final void copy(VersionList other) {
        ensureRoom(other.size);
        // Most lists have one version or none: a loop is faster than a call.
        for (int i = 0; i < WIDTH * other.size; i++) {
            rows[i] = other.rows[i];
        }
        size = other.size;
    }

    final void set(int index, long hlc, long number) {
        rows[WIDTH * index + HLC] = hlc;
        rows[WIDTH * index + NUMBER] = number;
    }

    final void insert(int index, long hlc, long actor, long number) {
        ensureRoom(size + 1);
        if (index < size) {
            System.arraycopy(rows, WIDTH * index, rows, WIDTH * (index + 1), WIDTH * (size - index));
        }
        rows[WIDTH * index + ACTOR] = actor;
        set(index, hlc, number);
        size++;
    }

    private void ensureRoom(int capacity) {
        if (WIDTH * capacity > rows.length) {
            rows = Arrays.copyOf(rows, 2 * WIDTH * capacity);
        }
    }

    final void remove(int index) {
        size--;
        System.arraycopy(rows, WIDTH * (index + 1), rows, WIDTH * index, WIDTH * (size - index));
    }

    /** Removes the versions that are not later than a floor, which has made them void. */
    final void dropThrough(long floorHlc, long floorActor) {
        for (int i = size - 1; i >= 0; i--) {
            if (compare(i, floorHlc, floorActor) <= 0) {
                remove(i);
            }
        }
    }

    /** Gives a version another time, if it is there. */
    final void rename(long hlc, long actor, long newHlc) {
        int index = find(hlc, actor);
        if (index >= 0) {
            set(index, newHlc, number(index));
        }
    }
}
