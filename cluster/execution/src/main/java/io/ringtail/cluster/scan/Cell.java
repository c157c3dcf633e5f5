package io.ringtail.cluster.scan;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live keys of a range of tokens, as a scan has counted them: about {@value #KEYS} keys within one hash slot. The
 * range ends where that of the slot's next cell begins. Part of one {@link SlotCells}, and guarded like it.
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

    /** The user keys that were to be listed, in the order of the ring; null while there is none. */
    private @Nullable List<byte[]> listed;

    Cell(long firstToken) {
        this.firstToken = firstToken;
    }

    /** A key of the cell has been written. */
    void invalidate() {
        endMillis = Long.MIN_VALUE;
    }

    void add(Key key, Record live, long nowMillis) {
        int at = place(key.database());
        figures[at + 1]++;
        figures[at + 2] += live.expireAtMillis() != 0 ? 1 : 0;
        figures[at + 3] += key.token() * MIXER ^ key.token() >>> 29;
        endMillis = Math.min(endMillis, mayGoMillis(live, nowMillis));
    }

    /** A live key stays until then unless it is written. A hash also goes with its last field. */
    private static long mayGoMillis(Record live, long nowMillis) {
        long first = live.expireAtMillis() == 0 ? Long.MAX_VALUE : live.expireAtMillis();
        if (live.collectionType() != CollectionType.HASH || !live.hasEnds()) {
            return first;
        }
        ShownElements fields = new ShownElements().of(live, nowMillis);
        long outsideMillis = fields.outsideEndMillis();
        return Math.min(Math.min(first, fields.nextEndMillis()), outsideMillis == 0 ? first : outsideMillis);
    }

    void list(byte[] userKey) {
        listed = listed == null ? new ArrayList<>(1) : listed;
        listed.add(userKey);
    }

    List<byte[]> listed() {
        return listed == null ? List.of() : listed;
    }

    void add(Cell other) {
        for (int from = 0; from < other.figures.length; from += FIGURES) {
            int at = place((int) other.figures[from]);
            for (int i = 1; i < FIGURES; i++) {
                figures[at + i] += other.figures[from + i];
            }
        }
        endMillis = Math.min(endMillis, other.endMillis);
        other.listed().forEach(this::list);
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

    long allKeys() {
        long keys = 0;
        for (int at = 0; at < figures.length; at += FIGURES) {
            keys += figures[at + 1];
        }
        return keys;
    }

    /** Equal where the same keys are live. */
    long digest(int database) {
        return figure(database, 3);
    }

    /** Adds a multiple of its counts to arrays by database. */
    void addTo(long[] keys, long[] expiring, int factor) {
        for (int at = 0; at < figures.length; at += FIGURES) {
            keys[(int) figures[at]] += factor * figures[at + 1];
            expiring[(int) figures[at]] += factor * figures[at + 2];
        }
    }
}
