package io.ringtail.cluster.watch;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TreeHeader;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Walks the live keys of this node's store and measures them. Confined to one thread, which may block. */
public final class KeySizes {
    /** A walk takes one stretch of the ring, so that it keeps no files alive for long. */
    public static final int STRETCHES = 256;

    private static final int SLOTS_PER_STRETCH = HashSlot.COUNT / STRETCHES;

    /** Told of each key. The arguments are valid until it returns. */
    @FunctionalInterface
    public interface Visitor {
        /** @param bytes of the key's records and those of its elements, before compression */
        void visit(Key key, Record record, long bytes);
    }

    private final Store store;
    private final Key headerKey = new Key();
    private final Record header = new Record();

    public KeySizes(Store store) {
        this.store = store;
    }

    /** Grows with every change of the store. */
    public long changeCount() {
        return store.changes().total();
    }

    /** Comes before a round of walks. They read records, which lack the last changes of resident trees. */
    public void catchUp() {
        store.residents().writeBackAll();
    }

    /** @throws CancellationException as soon as {@code isStopped} */
    public void walk(int stretch, long nowMillis, BooleanSupplier isStopped, Visitor visitor) {
        long from = HashSlot.firstToken(stretch * SLOTS_PER_STRETCH);
        long through = HashSlot.lastToken((stretch + 1) * SLOTS_PER_STRETCH - 1);
        walk(from, through, key -> key.database() != Key.HIDDEN_DATABASE, nowMillis, isStopped, visitor);
    }

    private void walk(
            long from, long through, Predicate<Key> isWanted, long nowMillis, BooleanSupplier isStopped, Visitor visitor) {
        try (StoreSession session = store.session(); RecordCursor all = session.scanVersions(from, through)) {
            boolean hasMore = next(all, isStopped);
            while (hasMore) {
                boolean isLive = !all.key().hasSubkey() && isWanted.test(all.key()) && all.record().isLive(nowMillis);
                if (isLive && all.record().isPointer()) {
                    Key inode = Inodes.target(all.record());
                    walk(inode.token(), inode.token(), inode::isSame, nowMillis, isStopped,
                            (_, _, bytes) -> visitor.visit(all.key(), all.record(), bytes(all) + bytes));
                } else if (isLive && all.record().showsCollection()) {
                    hasMore = visitCollection(all, nowMillis, isStopped, visitor);
                    continue;
                } else if (isLive) {
                    visitor.visit(all.key(), all.record(), bytes(all));
                }
                hasMore = next(all, isStopped);
            }
        }
    }

    /** Leaves the cursor at the record behind the elements; false if there is none. */
    private boolean visitCollection(RecordCursor all, long nowMillis, BooleanSupplier isStopped, Visitor visitor) {
        long bytes = bytes(all);
        headerKey.setEncoded(all.key().bytes(), 0, all.key().size());
        header.copyOf(all.record());
        int type = header.causal().type();
        boolean isFilled = header.isSurelyFilled();
        boolean hasMore;
        while ((hasMore = next(all, isStopped)) && all.key().hasSubkey()) {
            boolean isPart = Delta.isKeyOf(all.key(), headerKey) ? !TreeHeader.voids(header, all.key(), all.record()) : MemberKeys.isMember(all.key(), headerKey, type);
            if (isPart && header.hasMember(all.record(), nowMillis)) {
                bytes += bytes(all);
                isFilled = true;
            }
        }
        if (isFilled) {
            visitor.visit(headerKey, header, bytes);
        }
        return hasMore;
    }

    private static boolean next(RecordCursor all, BooleanSupplier isStopped) {
        if (isStopped.getAsBoolean()) {
            throw new CancellationException();
        }
        return all.next();
    }

    private static long bytes(RecordCursor at) {
        Record record = at.record();
        return (long) at.key().size() + record.size() - record.valueSize() + record.wholeValueSize();
    }
}
