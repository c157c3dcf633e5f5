package io.ringtail.engine.record;

import static io.ringtail.engine.record.ContextFormat.FLAG_FLOOR;
import static io.ringtail.engine.record.ContextFormat.MAX_COUNT;
import static io.ringtail.engine.record.ContextFormat.bodySize;
import static io.ringtail.engine.record.ContextFormat.check;
import static io.ringtail.engine.record.ContextFormat.checkKnown;
import static io.ringtail.engine.record.ContextFormat.putBody;
import static io.ringtail.engine.record.ContextFormat.putCounts;
import static io.ringtail.engine.record.ContextFormat.putFloor;
import static io.ringtail.engine.record.ContextFormat.putMembers;
import static io.ringtail.engine.record.ContextFormat.putVector;
import static io.ringtail.engine.record.ContextFormat.readActor;
import static io.ringtail.engine.record.ContextFormat.readBody;
import static io.ringtail.engine.record.ContextFormat.readCounts;
import static io.ringtail.engine.record.ContextFormat.readFloor;
import static io.ringtail.engine.record.ContextFormat.readMembers;
import static io.ringtail.engine.record.ContextFormat.readVector;
import static io.ringtail.engine.record.Numbers.putLong;
import static io.ringtail.engine.record.Numbers.putVarint;

/**
 * The bytes of a {@link Causal} record and of a {@link Context}; those of elements that a header holds are in
 * {@link ElementsFormat}.
 *
 * <pre>
 *   record    kind (1) = 2 · flags (1)
 *             [ floor HLC (8) · actor (8) ]                       flag 1
 *             [ expire-at ms (8) · HLC (8) · actor (8) ]          flag 4: what a last-write-wins EXPIRE said
 *             vector · counts · count of siblings (varint) · sibling …
 *   header    kind (1) = 3 · the rest as in a record, and behind its counts: type (1) · members · cleared       type with bit 7: the latest change added
 *             kind 4 when it holds elements itself or says how many there are: behind the siblings come the elements
 *   context   format (1) = 1 · flags (1) · [ floor ] · vector · counts · [ type (1) · members ]       flag 2: members
 *
 *   members, cleared   as vector
 *
 *   vector    count (varint) · { actor (8) · HLC (8) } …          ascending by actor
 *   counts    count (varint) · { actor (varint) · HLC (8) · sum (8) } …
 *   sibling   flags (1)                                           descending by dot
 *             [ actor (varint) · [ HLC (8) ] ]                    unless FLOOR: its dot is the floor; no HLC when LATEST: it is the vector's
 *             [ count (varint) · { expire-at ms (8) · actor (varint) · HLC (8) } … ]   ENDS, the greatest version first
 *             [ counts ]                                          OVER_COUNTS: what it superseded
 *             [ size (varint) · value bytes ]                     unless TOMBSTONE or COLLECTION, which a header's only may be
 * </pre>
 *
 * An actor that is a varint is its index in the vector. Whatever could be written in two ways is refused in all but
 * one, so equal states are equal bytes, and one that a last-write-wins record can say is one. Pure.
 */
final class CausalFormat {
    static final byte KIND_CAUSAL = 2;
    static final byte KIND_COLLECTION = 3;
    static final byte KIND_ELEMENTS = 4;

    /** Of what there is once: kind, flags, floor, expiry, type and the numbers of the lists. */
    private static final int FIXED_MAX = 2 + 16 + 24 + 1 + 6 * 5;
    /** Of an entry in any list but that of the elements. */
    private static final int ENTRY_MAX = 5 + 16 + 5;
    private static final int FLAG_EXPIRY = 4;

    private static final int TOMBSTONE = 1;
    private static final int FLOOR = 2;
    static final int LATEST = 4;
    private static final int ENDS = 8;
    private static final int OVER_COUNTS = 16;
    static final int COLLECTION = 32;
    private static final int SIBLING_FLAGS = TOMBSTONE | FLOOR | LATEST | ENDS | OVER_COUNTS | COLLECTION;

    private CausalFormat() {}

    // ---- sizes

    /** Bytes of all names and values, which {@link #encode} may leave out. */
    static long valueBytes(Causal record) {
        long bytes = kind(record) == KIND_ELEMENTS ? ElementsFormat.valueBytes(record) : 0;
        for (int i = 0; i < record.siblingCount(); i++) {
            Sibling sibling = record.sibling(i);
            bytes += sibling.tombstone || sibling.collection ? 0 : sibling.size;
        }
        return bytes;
    }

    /** No less than the size of the encoded record. */
    static long sizeMax(Causal record) {
        return headSizeMax(record) + ElementsFormat.sizeMax(record);
    }

    /** The same without the elements. */
    static long headSizeMax(Causal record) {
        Context context = record.context;
        long size = FIXED_MAX + ENTRY_MAX * (long) (context.vector.size() + context.counts.size() + context.members.size() + record.cleared().size());
        for (int i = 0; i < record.siblingCount(); i++) {
            Sibling sibling = record.sibling(i);
            size += ENTRY_MAX * (2L + sibling.expiries.size() + sibling.superseded.size()) + sibling.size;
        }
        return size;
    }

    /** Where a header has the type of its collection. */
    static int typeOffset(Causal header) {
        return 2 + (header.hasExpiry ? 24 : 0) + bodySize(header.context);
    }

    private static int kind(Causal record) {
        if (record.context.type == 0) {
            return KIND_CAUSAL;
        }
        return record.elements().areImplied(record) ? KIND_COLLECTION : KIND_ELEMENTS;
    }

    private static int flags(Context context, Sibling sibling) {
        int flags = (sibling.tombstone ? TOMBSTONE : 0)
                | (sibling.collection ? COLLECTION : 0)
                | (sibling.expiries.size() > 0 ? ENDS : 0)
                | (sibling.superseded.isEmpty() ? 0 : OVER_COUNTS);
        if (context.isFloor(sibling.hlc, sibling.actor)) {
            return flags | FLOOR;
        }
        return context.vector.hlc(context.vector.indexOf(sibling.actor)) == sibling.hlc ? flags | LATEST : flags;
    }

    // ---- writing

    /** @param values whether with the siblings' bytes, or with their sizes only */
    static int encode(Causal record, byte[] target, int offset, boolean values) {
        int kind = kind(record);
        int at = encodeHead(record, kind, target, offset, values);
        return (kind == KIND_ELEMENTS ? ElementsFormat.encode(record, target, at, values) : at) - offset;
    }

    /** Writes all but the elements; returns where they begin. */
    static int encodeHead(Causal record, int kind, byte[] target, int offset, boolean values) {
        Context context = record.context;
        int at = offset;
        target[at++] = (byte) kind;
        target[at++] = (byte) ((context.hasFloor ? FLAG_FLOOR : 0) | (record.hasExpiry ? FLAG_EXPIRY : 0));
        at = putFloor(context, target, at);
        if (record.hasExpiry) {
            at = putLong(target, at, record.expireAtMillis);
            at = putLong(target, at, record.expiryHlc);
            at = putLong(target, at, record.expiryActor);
        }
        at = putBody(context, target, at);
        if (context.type != 0) {
            at = putMembers(context, target, at);
            at = putVector(record.cleared, target, at);
        }
        at = putVarint(target, at, record.siblingCount());
        for (int i = 0; i < record.siblingCount(); i++) {
            at = putSibling(context, record.sibling(i), target, at, values);
        }
        return at;
    }

    private static int putSibling(Context context, Sibling sibling, byte[] target, int offset, boolean values) {
        int flags = flags(context, sibling);
        int at = offset;
        target[at++] = (byte) flags;
        if ((flags & FLOOR) == 0) {
            at = putVarint(target, at, context.vector.indexOf(sibling.actor));
            if ((flags & LATEST) == 0) {
                at = putLong(target, at, sibling.hlc);
            }
        }
        if ((flags & ENDS) != 0) {
            at = putVarint(target, at, sibling.expiries.size());
            for (int i = 0; i < sibling.expiries.size(); i++) {
                at = putLong(target, at, sibling.expiries.end(i));
                at = putVarint(target, at, context.vector.indexOf(sibling.expiries.actor(i)));
                at = putLong(target, at, sibling.expiries.hlc(i));
            }
        }
        if ((flags & OVER_COUNTS) != 0) {
            at = putCounts(sibling.superseded, context.vector, target, at);
        }
        if ((flags & (TOMBSTONE | COLLECTION)) != 0) {
            return at;
        }
        at = putVarint(target, at, sibling.size);
        if (values) {
            System.arraycopy(sibling.array, sibling.offset, target, at, sibling.size);
            at += sibling.size;
        }
        return at;
    }

    // ---- reading

    /**
     * @param in behind the kind; read to its end
     * @param kind what the kind said
     * @param isChecked whether this program has read or made the bytes before
     * @param mayPack whether the record is at the start of its array, and its elements may be decoded later
     * @throws IllegalArgumentException when it is no causal record
     */
    static void decode(Causal into, ByteSource in, int kind, boolean isChecked, boolean mayPack) {
        into.clear();
        Context context = into.context;
        int flags = in.u8();
        check((flags & ~(FLAG_FLOOR | FLAG_EXPIRY)) == 0, "flags");
        readFloor(context, in, (flags & FLAG_FLOOR) != 0);
        if ((flags & FLAG_EXPIRY) != 0) {
            into.raiseExpiry(in.i64(), in.i64(), in.i64());
            check(
                    !context.hasFloor
                            || Versions.compare(into.expiryHlc, into.expiryActor, context.floorHlc, context.floorActor) >= 0,
                    "an expiry that is void");
        }
        readBody(context, in);
        int typeOffset = in.offset();
        if (kind != KIND_CAUSAL) {
            readMembers(context, in);
            readVector(context, into.cleared, in);
            for (int i = 0; i < into.cleared.size(); i++) {
                check(context.members.covers(into.cleared.hlc(i), into.cleared.actor(i)), "a cleared change that is not known");
            }
        }
        int siblings = in.varint(MAX_COUNT);
        for (int i = 0; i < siblings; i++) {
            Sibling sibling = into.append();
            readSibling(into, sibling, in);
            if (i > 0) {
                Sibling before = into.sibling(i - 1);
                check(Versions.compare(before.hlc, before.actor, sibling.hlc, sibling.actor) > 0, "siblings out of order");
            }
        }
        if (kind == KIND_ELEMENTS) {
            if (mayPack && ElementsFormat.maybePack(into, in, typeOffset, isChecked)) {
                return;
            }
            ElementsFormat.decode(into, in, isChecked);
            check(isChecked || !into.elements().areImplied(into), "elements that say nothing");
        } else if (kind == KIND_COLLECTION) {
            into.elements().imply(into);
        }
        in.requireEnd();
        check(!into.isRegister() && !into.isEmpty(), "a register in disguise");
    }

    private static void readSibling(Causal record, Sibling sibling, ByteSource in) {
        Context context = record.context;
        int flags = in.u8();
        check((flags & ~SIBLING_FLAGS) == 0, "flags of a sibling");
        boolean tombstone = (flags & TOMBSTONE) != 0;
        if ((flags & FLOOR) != 0) {
            check(context.hasFloor && (flags & (LATEST | ENDS | OVER_COUNTS)) == (flags & ENDS), "a floor's sibling");
            sibling.set(context.floorHlc, context.floorActor, tombstone, in.bytes(), 0, 0);
        } else {
            int index = readActor(context, in);
            long latest = context.vector.hlc(index);
            long hlc = (flags & LATEST) != 0 ? latest : in.i64();
            check((flags & LATEST) != 0 || hlc != latest, "a latest time said twice");
            checkKnown(context, index, hlc);
            sibling.set(hlc, context.vector.actor(index), tombstone, in.bytes(), 0, 0);
        }
        if ((flags & ENDS) != 0) {
            readEnds(record, sibling, in);
        }
        if ((flags & OVER_COUNTS) != 0) {
            readCounts(context, sibling.superseded, in);
            check(!sibling.superseded.isEmpty() && sibling.superseded.isBefore(sibling.hlc, sibling.actor), "counts superseded");
        }
        if ((flags & COLLECTION) != 0) {
            check((flags & (TOMBSTONE | FLOOR)) == 0 && context.members.covers(sibling.hlc, sibling.actor), "a collection that no member began");
            sibling.beginCollection();
        } else if (!tombstone) {
            int size = in.varint(Integer.MAX_VALUE);
            sibling.content(false, in.bytes(), in.skip(size), size);
        }
    }

    private static void readEnds(Causal record, Sibling sibling, ByteSource in) {
        Context context = record.context;
        int count = in.varint(MAX_COUNT);
        check(count > 0, "no ends");
        for (int i = 0; i < count; i++) {
            long end = in.i64();
            int index = readActor(context, in);
            long hlc = in.i64();
            long actor = context.vector.actor(index);
            checkKnown(context, index, hlc);
            check(Versions.compare(hlc, actor, sibling.hlc, sibling.actor) >= 0, "an end older than what ends");
            check(
                    !record.hasExpiry || Versions.compare(hlc, actor, record.expiryHlc, record.expiryActor) > 0,
                    "an end that is void");
            check(i == 0 || sibling.expiries.compare(i - 1, hlc, actor) > 0, "ends out of order");
            sibling.expiries.append(end, hlc, actor);
        }
    }
}
