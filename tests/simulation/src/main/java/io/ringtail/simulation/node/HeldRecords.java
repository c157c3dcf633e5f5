package io.ringtail.simulation.node;

import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Causal;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.HeaderAbove;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Sibling;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.simulation.check.Held;
import io.ringtail.simulation.check.Version;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Turns the records of a store into what checkers compare, and back. Stateless. */
final class HeldRecords {
    private HeldRecords() {}

    /** See {@link io.ringtail.simulation.SimulatedNode#beyond}. */
    static Held beyond(long throughHlc, Held held, @Nullable Held header) {
        if (held.causal() == null) {
            return held;
        }
        Record record = record(held);
        Record above = record(header);
        // What is there stays, however old.
        StringBuilder siblings = new StringBuilder();
        Causal causal = record.causal();
        for (int i = 0; i < causal.siblingCount(); i++) {
            Sibling sibling = causal.sibling(i);
            boolean isSettled = sibling.isTombstone() && Long.compareUnsigned(sibling.hlc(), throughHlc) <= 0;
            if (!isSettled
                    && !above.voids(new Record()
                            .addSibling(sibling.hlc(), sibling.actor(), new Context(), new byte[0], 0, 0, 0))) {
                siblings.append(new Version(sibling.hlc(), sibling.actor()))
                        .append(sibling.isTombstone() ? " removed " : " ");
            }
        }
        // Of a member there is nothing else.
        String rest = header == null ? hex(record.forgetThrough(throughHlc)) + " " : "";
        return new Held(held.version(), held.value(), held.expireAtMillis(), held.expiryVersion(), rest + siblings);
    }

    static Record record(@Nullable Held held) {
        Record record = new Record();
        if (held == null) {
            return record;
        }
        if (held.causal() != null) {
            byte[] bytes = HexFormat.of().parseHex(held.causal());
            return record.wrap(bytes, 0, bytes.length);
        }
        Version version = held.version();
        Version expiryVersion = held.expiryVersion();
        if (version != null) {
            if (held.value() == null) {
                record.setTombstone(version.hlc(), version.actor());
            } else {
                record.setValue(version.hlc(), version.actor(), 0, new byte[0], 0, 0);
            }
        }
        if (expiryVersion != null) {
            Record expiry = new Record();
            expiry.setExpiry(expiryVersion.hlc(), expiryVersion.actor(), held.expireAtMillis());
            record.merge(expiry);
        }
        return record;
    }

    private static String name(Key key) {
        // The keys of inodes are no text, and UTF-8 would give two of them the same name.
        String userKey = new String(key.userKey(), StandardCharsets.ISO_8859_1);
        if (Inodes.isBackPointer(key)) {
            return userKey + " (back pointer)";
        }
        boolean isMember = key.size() > key.userKeyOffset() + key.userKeySize();
        return isMember ? Held.member(userKey, nameOfMember(key)) : userKey;
    }

    /** The names of pages are no text. */
    private static String nameOfMember(Key key) {
        if (Delta.isKey(key)) {
            return HexFormat.of().formatHex(key.bytes(), key.subkeyOffset(), key.size());
        }
        byte[] name = Arrays.copyOfRange(key.bytes(), MemberKeys.memberOffset(key), key.size());
        String text = new String(name, StandardCharsets.UTF_8);
        return text.matches("\\p{Print}*") ? text : HexFormat.of().formatHex(name);
    }

    private static String hex(Record record) {
        byte[] bytes = new byte[record.size()];
        int ignored = record.encode(bytes, 0);
        return HexFormat.of().formatHex(bytes);
    }

    /** Leaves out members that no header shows. Nobody can read them, and each replica drops them in its own time. */
    static Map<String, Integer> stampPositions(StoreSession reader, StampLayout layout) {
        Map<String, Integer> positions = new TreeMap<>();
        HeaderAbove above = new HeaderAbove();
        try (RecordCursor cursor = reader.scan(0, -1)) {
            while (cursor.next()) {
                Key key = cursor.key();
                if (!key.hasSubkey()) {
                    above.meet(key, cursor.record());
                }
                boolean isShown = !key.hasSubkey()
                        || (above.isAbove(key) && above.record().hasMember(cursor.record(), Long.MIN_VALUE));
                if (isShown && layout.of(key) instanceof SlotStamp stamp) {
                    positions.put(name(cursor.key()), stamp.position);
                }
            }
        }
        return positions;
    }

    static Map<String, Held> contents(StoreSession reader) {
        Map<String, Held> contents = new TreeMap<>();
        HeaderAbove above = new HeaderAbove();
        try (RecordCursor cursor = reader.scan(0, -1)) {
            while (cursor.next()) {
                Record record = cursor.record();
                if (!cursor.key().hasSubkey()) {
                    above.meet(cursor.key(), record);
                } else if (Delta.isKey(cursor.key())
                        && above.isAbove(cursor.key())
                        && TreeHeader.voids(above.record(), cursor.key(), record)) {
                    // Each replica drops such a delta when it comes to it.
                    continue;
                }
                Version version = record.hasValue() ? new Version(record.hlc(), record.actor()) : null;
                Version expiryVersion =
                        record.hasExpiry() ? new Version(record.expiryHlc(), record.expiryActor()) : null;
                String value = record.hasValue() && !record.isTombstone()
                        ? new String(record.value(), StandardCharsets.UTF_8)
                        : null;
                contents.put(
                        name(cursor.key()),
                        new Held(
                                version,
                                value,
                                record.expireAtMillis(),
                                expiryVersion,
                                record.isCausal() ? hex(record) : null));
            }
        }
        return contents;
    }
}
