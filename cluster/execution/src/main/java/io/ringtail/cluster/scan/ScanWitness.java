package io.ringtail.cluster.scan;

import io.ringtail.engine.PlainReads;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Appearance;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.MergingCursor;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Shortcut;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Scans a store, as a witness of the {@link Shortcut}s that spare a scan or a part of one. Stateless. */
public final class ScanWitness {
    private ScanWitness() {}

    /** @param areAll whether the caller takes the known members for all members */
    public static void checkKnown(Store store, Key key, Record header, long nowMillis, byte[][] known, boolean areAll) {
        Set<ByteBuffer> plain = names(store, key, header, nowMillis, 0);
        if (plain != null) {
            Shortcut.KNOWN_MEMBERS.check(
                    Stream.of(known).map(ByteBuffer::wrap).allMatch(plain::contains)
                            && (!areAll || known.length == plain.size()),
                    () -> "the " + known.length + " known members of " + key + " are not the " + plain.size()
                            + " stored ones");
        }
    }

    public static void checkFieldCount(Store store, Key key, Record header, long nowMillis, long count) {
        Set<ByteBuffer> plain = names(store, key, header, nowMillis, 0);
        if (plain != null) {
            Shortcut.FIELD_COUNT.compare(key, count, (long) plain.size());
        }
    }

    public static void checkVoidTables(Store store, Key key, Record header, long nowMillis) {
        Set<ByteBuffer> quick =
                names(store, key, header, nowMillis, header.causal().membersVoidThrough());
        Set<ByteBuffer> plain = names(store, key, header, nowMillis, 0);
        if (quick != null && plain != null) {
            Shortcut.VOID_TABLES.check(
                    quick.equals(plain),
                    () -> "a scan of " + key + " meets " + quick.size() + " of " + plain.size() + " members");
        }
    }

    /** Returns null unless the store has just that header throughout the scan. */
    private static @Nullable Set<ByteBuffer> names(
            Store store, Key key, Record header, long nowMillis, long voidThrough) {
        PlainReads plain = new PlainReads(store);
        Record stored = plain.read(key);
        if (!stored.isLive(nowMillis) || !Appearance.of(stored, nowMillis).equals(Appearance.of(header, nowMillis))) {
            return null;
        }
        Set<ByteBuffer> names = new HashSet<>();
        byte[] behind = MemberKeys.before(key, stored.causal().type(), 0);
        // The merging cursor keeps the store from counting dead records, which could bring a flush forward.
        try (StoreSession session = store.session();
                MemberCursor members = new MemberCursor(
                        new MergingCursor(List.of(
                                session.scanDatabase(key.database(), behind, key.token(), key.token(), voidThrough))),
                        key,
                        stored,
                        0,
                        nowMillis)) {
            while (members.next()) {
                Key member = members.key();
                names.add(ByteBuffer.wrap(
                        Arrays.copyOfRange(member.bytes(), MemberKeys.memberOffset(member), member.size())));
            }
        }
        return plain.isUndisturbed(key.slot()) ? names : null;
    }

    static void checkKeyTotals(SlotCells cells, long[] keyTotals, long[] expiringTotals) {
        long[] keys = new long[Key.MAX_DATABASES];
        long[] expiring = new long[Key.MAX_DATABASES];
        for (int slot = 0; slot < HashSlot.COUNT; slot++) {
            cells.sumOf(slot).addTo(keys, expiring, 1);
        }
        Shortcut.KEY_COUNT.check(
                Arrays.equals(keys, keyTotals) && Arrays.equals(expiring, expiringTotals),
                () -> "the totals of the databases are not the sums of the slots");
    }

    /** @param plain made before the slots {@code [firstSlot, endSlot)} were refreshed */
    static void checkKeyCounts(PlainReads plain, SlotCells cells, int firstSlot, int endSlot, SlotCells.Scan scan) {
        long[] counts = new long[endSlot - firstSlot];
        try (RecordCursor keys = scan.keys(HashSlot.firstToken(firstSlot), HashSlot.lastToken(endSlot - 1))) {
            while (keys.next()) {
                counts[keys.key().slot() - firstSlot]++;
            }
        }
        for (int slot = firstSlot; slot < endSlot; slot++) {
            long kept = cells.sumOf(slot).allKeys();
            if (kept + counts[slot - firstSlot] > 0 && plain.isUndisturbed(slot)) {
                Shortcut.KEY_COUNT.compare("slot " + slot, kept, counts[slot - firstSlot]);
            }
        }
    }
}
