package io.ringtail.engine;

import io.ringtail.engine.record.Appearance;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Remains;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.sstable.Sstable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges what all memtables and tables hold of a key, as a witness of a session's {@link Shortcut}s. Stateless. */
final class LookupWitness {
    private static final int MILLIS_SHIFT = 16;

    private LookupWitness() {}

    /** The active memtable is not read again, because another thread may have written the key meanwhile. */
    static void checkFound(Memtables memtables, View view, Key key, Record found) {
        Record older = read(view, view.full, key);
        // A record that was written after a clearing or a purge need not know what an earlier view still has.
        if (older != null && !older.isEmpty() && memtables.view() == view) {
            checkMerge(Shortcut.EARLY_END_OF_LOOKUP, key, found, older);
        }
    }

    static void checkHolds(View view, Key key, long hlc, long actor) {
        Record all = read(view, view.memtables, key);
        if (all != null && view.active.memtable.holds(key, hlc, actor)) {
            Shortcut.VERSION_IN_MEMTABLE.check(
                    !all.isCausal() && all.isLive(0) && all.hlc() == hlc && all.actor() == actor && !all.hasExpiry(),
                    () -> key + " holds " + all);
        }
    }

    // ---- writes, whose caller holds the key's stripe

    static void checkNewest(Memtables memtables, Key key, Record written) {
        try (View view = memtables.retainView()) {
            if (read(view, view.full, key) instanceof Record older && !older.isEmpty()) {
                Shortcut.NEWEST_WRITE.check(
                        !written.isHiddenBy(older), () -> older + " hides " + written + " at " + key);
            }
        }
    }

    static void checkWhole(Memtables memtables, Key key, Record whole) {
        if (read(memtables, key) instanceof Record held && !held.isEmpty()) {
            checkMerge(Shortcut.WHOLE_RECORD, key, whole, held);
        }
    }

    static void checkPatched(Memtables memtables, Key key, ValuePatch patch, Record base) {
        Shortcut.PATCH_IN_PLACE.check(patch.isOf(base), () -> patch + " has changed " + base);
        if (patch.isOf(base) && read(memtables, key) instanceof Record quick) {
            Shortcut.PATCH_IN_PLACE.compare(
                    key,
                    Appearance.of(quick, 0),
                    Appearance.of(patch.applyTo(base, new Record()).merge(base), 0));
        }
    }

    static void checkCopied(Memtables memtables, Key from, Key to) {
        if (read(memtables, from) instanceof Record source
                && source.isLive(0)
                && read(memtables, to) instanceof Record copy) {
            Shortcut.COPIED_VALUE.check(
                    Arrays.equals(copy.value(), source.value()), () -> to + " differs from " + from);
        }
    }

    /** A record may lack what was dead and settled when it was written, as long as no reader can tell. */
    private static void checkMerge(Shortcut shortcut, Key key, Record quick, Record skipped) {
        Record plain = quick.isPart() ? new Record().versionsOf(quick) : new Record().copyOf(quick);
        long writtenMillis = quick.maxHlc() >>> MILLIS_SHIFT;
        boolean agrees = plain.covers(quick.isPart() ? new Record().versionsOf(skipped) : skipped);
        if (!agrees) {
            Remains.drop(plain.merge(skipped));
            agrees = Appearance.of(quick, writtenMillis).equals(Appearance.of(plain, writtenMillis));
        }
        shortcut.check(agrees, () -> "at " + key + " " + quick + " lacks " + skipped);
    }

    /** Returns null if a table is damaged. That must not fail a command which does without the table. */
    static @Nullable Record read(Memtables memtables, Key key) {
        try (View view = memtables.retainView()) {
            return read(view, view.memtables, key);
        }
    }

    private static @Nullable Record read(View view, List<MemtableHandle> memtables, Key key) {
        Record all = new Record();
        Record next = new Record();
        for (MemtableHandle handle : memtables) {
            if (handle.memtable.get(key, next)) {
                all = all.isEmpty() ? next : all.merge(next);
                next = new Record();
            }
        }
        try {
            for (Sstable table : view.tableArray) {
                if (table.get(key, key.filterHash(), next, true) == Lookup.FOUND) {
                    all = all.isEmpty() ? next : all.merge(next);
                    next = new Record();
                }
            }
        } catch (IOException damage) {
            return null;
        }
        view.floors.apply(key.database(), all);
        return all;
    }
}
