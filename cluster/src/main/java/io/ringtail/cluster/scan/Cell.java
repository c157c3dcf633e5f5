package io.ringtail.cluster.scan;

import io.ringtail.engine.record.Key;
import java.util.Arrays;

/**
 * The live keys of a range of tokens, as a scan has counted them: about {@value #KEYS} keys within one hash slot. The
 * range ends where that of the slot's next cell begins. Guarded by the lock of the {@link KeyspaceCensus}.
 */
final class Cell {
    /** What a write costs the next count, against some 100 bytes of memory for each cell. */
    static final int KEYS = 128;

    private static final long[] NONE = {};
    private static final long MIXER = 0x9E3779B97F4A7C15L;

    /** Of a database that has keys: its number, its keys, those of them that expire, and the sum of their hashes. */
    private static final int FIGURES = 4;

    /** Its lower 32 bits are 0. */
    final long firstToken;

    /** The count is right until then, unless a key is written. */
    long endMillis = Long.MAX_VALUE;

    private long[] figures = NONE;

    Cell(long firstToken) {
        this.firstToken = firstToken;
    }

    /** A key of the cell has been written. */
    void invalidate() {
        endMillis = Long.MIN_VALUE;
    }

    void add(Key key, boolean expires, long mayGoMillis) {
        int at = place(key.database());
        figures[at + 1]++;
        figures[at + 2] += expires ? 1 : 0;
        figures[at + 3] += key.token() * MIXER ^ key.token() >>> 29;
        endMillis = Math.min(endMillis, mayGoMillis);
    }

    void add(Cell other) {
        for (int from = 0; from < other.figures.length; from += FIGURES) {
            int at = place((int) other.figures[from]);
            for (int i = 1; i < FIGURES; i++) {
                figures[at + i] += other.figures[from + i];
            }
        }
        endMillis = Math.min(endMillis, other.endMillis);
    }

    private int place(int database) {
        int at = find(database);
        if (at == figures.length) {
            figures = Arrays.copyOf(figures, at + FIGURES);
            figures[at] = database;
        }
        return at;
    }

    private int find(int database) {
        int at = 0;
        while (at < figures.length && figures[at] != database) {
            at += FIGURES;
        }
        return at;
    }

    private long figure(int database, int which) {
        int at = find(database);
        return at == figures.length ? 0 : figures[at + which];
    }

    long keys(int database) {
        return figure(database, 1);
    }

    /** Equal where the same keys are live. */
    long digest(int database) {
        return figure(database, 3);
    }

    /** Adds its counts to arrays by database. */
    void addTo(long[] keys, long[] expiring) {
        for (int at = 0; at < figures.length; at += FIGURES) {
            keys[(int) figures[at]] += figures[at + 1];
            expiring[(int) figures[at]] += figures[at + 2];
        }
    }
}
