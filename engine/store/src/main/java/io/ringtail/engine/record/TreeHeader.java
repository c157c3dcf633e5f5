package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The header of a list, a sorted set or a stream, as far as its root goes. The root is the element without a name. None
 * of this looks at the time: a header whose end has come still has its root. Pure.
 */
public final class TreeHeader {
    private static final byte[] NO_NAME = {};
    private static final long ANY_TIME = Long.MIN_VALUE;
    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private TreeHeader() {}

    /** Whether a record is such a header with one root, and nothing that was written at the same time. */
    public static boolean hasSoleRoot(Record record) {
        if (!record.isCollection()) {
            return false;
        }
        Causal header = record.causal();
        CollectionType type = CollectionType.of(header.type());
        return type != null
                && type.isTree()
                && header.elementCount() == 1
                && !header.hasPointer()
                && !header.hasOthersThanBeginnings()
                && header.latestChange(ANY_TIME) >= 0;
    }

    /** Whether a record is the header of a collection whose latest change is not void, and is older than a time. */
    public static boolean isBehind(Record record, long hlc) {
        return record.isCollection()
                && record.causal().latestChange(ANY_TIME) >= 0
                && Long.compareUnsigned(rootHlc(record), hlc) < 0;
    }

    /**
     * Removes the values and tombstones that are older than the root of a header that {@link #isBehind}. The header
     * still knows their versions, so no merge brings them back.
     */
    public static void dropOlderSiblings(Record record) {
        long rootHlc = rootHlc(record);
        record.causalState().dropOthersThanBeginningsBefore(rootHlc);
        record.settle();
    }

    /** The time of the sole root. */
    public static long rootHlc(Record record) {
        return record.causal().context.members.hlc(record.causal().latestChange(ANY_TIME));
    }

    public static long rootActor(Record record) {
        return record.causal().context.members.actor(record.causal().latestChange(ANY_TIME));
    }

    /** The bytes of the sole root, without its chain. They are valid until the record changes. */
    public static ByteBuffer root(Record record) {
        return Chain.innerRoot(soleValue(record));
    }

    /** Of the sole root. */
    public static Chain chain(Record record) {
        return chain(record, soleValue(record));
    }

    /** The same for a caller that has the root's value. */
    public static Chain chain(Record record, ByteBuffer value) {
        return Chain.isIn(value)
                ? Chain.read(value)
                : Chain.of(value, new Chain.Link(rootHlc(record), rootActor(record)));
    }

    /** Whether a record has a sole root of format 2. Its chain may be empty. */
    public static boolean isChained(Record record) {
        return hasSoleRoot(record) && Chain.isIn(soleValue(record));
    }

    /** Of a header that {@link #isChained}: it changes with the entries and with the expiry, and not with a checkpoint. */
    public static long changeHash(Record record) {
        Chain.Link head = chain(record).head();
        long hash = head.hlc() * MIXER + head.actor();
        VersionVector writes = record.causal().context.vector;
        for (int i = 0; i < writes.size(); i++) {
            hash = (hash * MIXER + writes.hlc(i)) * MIXER + writes.actor(i);
        }
        return hash;
    }

    private static ByteBuffer soleValue(Record record) {
        return new ShownElements().of(record, ANY_TIME).allValues().getFirst();
    }

    /**
     * Whether a member may as well not be there: the header {@linkplain Record#voids voids} it, or it is a delta that the
     * header knows, and that no root of the header needs. A root that arrives later may name it still. But then another
     * root has its changes, and the merge does without it.
     */
    public static boolean voids(Record header, Key member, Record record) {
        if (header.voids(record)) {
            return true;
        }
        if (!Delta.isKey(member) || !header.isCollection()) {
            return false;
        }
        Chain.Link delta = Delta.versionOf(member);
        Elements roots = header.causal().elements();
        for (int i = 0; i < roots.size(); i++) {
            Element root = roots.get(i);
            ByteBuffer value = ByteBuffer.wrap(root.valueArray, root.valueOffset, root.valueSize);
            boolean isRoot = CollectionType.of(root.type) instanceof CollectionType type && type.isTree();
            if (isRoot && Chain.isIn(value) && delta.isAfter(Chain.read(value).mark())) {
                return false;
            }
        }
        return header.causal().context.members.covers(delta.hlc(), delta.actor());
    }

    /** When the collection expires; 0 is never. */
    public static long endMillis(Record record) {
        return record.causal().collectionEndMillis();
    }

    /**
     * Puts a later root of the same actor in the place of the sole root. Unlike other changes this may be older than
     * the header's expiry: it is made long after its time. The bytes are not copied.
     */
    public static void replaceRoot(Record record, long hlc, ByteBuffer root) {
        CollectionType type =
                Objects.requireNonNull(CollectionType.of(record.causal().type()));
        assert Long.compareUnsigned(hlc, rootHlc(record)) > 0;
        ElementChanges change = new ElementChanges().begin(type);
        change.put(NO_NAME, 0, 0, root.array(), root.arrayOffset() + root.position(), root.remaining(), 0, true);
        record.changeElementsLate(hlc, rootActor(record), change);
    }
}
