package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.SortedElements;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a worker read the elements of a large set or hash from this node's store. Each change of an element changes the
 * header. So a replica whose stamp is confirmed, and which holds the header that the command has read, has just the
 * elements of that header. Confined to the worker.
 */
final class SyncedElements {
    private final RunContext context;
    private final Peers peers;
    private final long timeoutMillis;
    private final Record held = new Record();

    SyncedElements(RunContext context, Peers peers, long timeoutMillis) {
        this.context = context;
        this.peers = peers;
        this.timeoutMillis = timeoutMillis;
    }

    /** Null if they cannot be packed, or are not known to be those of the header. */
    @Nullable
    SortedElements packed(Key key, Record header) {
        return read(key, header, () -> context.overlay.residents().packed(key, header, context.section.nowMillis()));
    }

    /** Whether the store may be scanned. The command reads the header again when it has ended. */
    boolean areHeld(Key key, Record header) {
        return read(key, header, () -> header) != null;
    }

    private <T> @Nullable T read(Key key, Record header, Supplier<@Nullable T> elements) {
        SlotStamp stamp = stampOf(key);
        if (stamp == null) {
            return null;
        }
        long base = stamp.base();
        int count = stamp.readableCount();
        boolean areOwn = count != SlotStamp.NOT_IN_SYNC && holds(key, header) && isStampConfirmed(key);
        T found = areOwn ? elements.get() : null;
        if (found != null && context.store.writeLock().isHeldByOther(Stripes.of(key))) {
            // That thread may have stored a part of an entry, and not yet its count.
            context.store.writeLock().lock(Stripes.of(key));
            context.store.writeLock().unlock();
        }
        return stamp.readableCount() == count && stamp.base() == base ? found : null;
    }

    /** Equal headers would not do: the others may have got an element of a weak write that this header knows of. */
    private boolean isStampConfirmed(Key key) {
        Key own = new Key().setEncoded(key.bytes(), 0, key.size());
        ConsistencyLevel level = context.client().recordLevel();
        CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();
        peers.loop().execute(() -> {
            ReadGroup group = new ReadGroup();
            if (!confirm(own, level, group) || group.isDone()) {
                isConfirmed.complete(false);
            } else {
                group.whenDone(() -> isConfirmed.complete(group.isByStamps() && !group.isDoubtful()));
            }
        });
        return ClusterWalk.await(peers.loop(), isConfirmed, timeoutMillis);
    }

    /** On the event loop. */
    private boolean confirm(Key key, @Nullable ConsistencyLevel level, ReadGroup group) {
        try {
            return peers.quorums().readHere(key, level, new Record(), ValuePart.NONE, group, 0);
        } catch (UncheckedIOException e) {
            // The walk meets the damage too, and asks another replica.
            return false;
        }
    }

    private @Nullable SlotStamp stampOf(Key key) {
        Shards shards = peers.local().shards();
        return shards.isPlain(key, context.client().recordLevel(), false) ? shards.stamps.of(key) : null;
    }

    private boolean holds(Key key, Record header) {
        try {
            return context.reader.tryRead(key, held, ValuePart.ALL, true)
                    && held.isCollection()
                    && held.maxHlc() == header.maxHlc()
                    && held.maxActor() == header.maxActor();
        } catch (UncheckedIOException e) {
            // The walk meets the damage too, and asks another replica.
            return false;
        }
    }
}
