package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.scan.MemberCursor;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A worker's source in a cluster: asks an event loop for each quorum read and each page of a walk, and waits for the
 * answer. Confined to the worker.
 *
 * <p>Invariant: the worker does not hold the exclusive section, which the event loops need to make the answer.
 */
final class QuorumSource implements Source {
    private final RunContext context;
    private final LocalCoordinator node;
    private final Peers peers;
    private final long timeoutMillis;
    private final Record held = new Record();
    private final ExpectedReads expected = new ExpectedReads(this::readTogether);

    QuorumSource(RunContext context, LocalCoordinator node, Peers peers, long timeoutMillis) {
        this.node = node;
        this.context = context;
        this.peers = peers;
        this.timeoutMillis = timeoutMillis;
    }

    @Override
    public void read(Key key, Record into, ValuePart part) {
        node.checkMayWait();
        into.clear().merge(expected.read(key));
    }

    @Override
    public boolean expect(Key key) {
        expected.expect(key);
        return true;
    }

    @Override
    public void forgetExpected() {
        expected.clear();
    }

    private List<Record> readTogether(List<Key> keys) {
        ConsistencyLevel level = context.client().recordLevel();
        List<CompletableFuture<Record>> answers = Stream.<CompletableFuture<Record>>generate(CompletableFuture::new)
                .limit(keys.size())
                .toList();
        peers.loop().execute(() -> {
            for (int i = 0; i < keys.size(); i++) {
                beginRead(keys.get(i), level, answers.get(i));
            }
        });
        return answers.stream()
                .map(answer -> ClusterWalk.await(peers.loop(), answer, timeoutMillis))
                .toList();
    }

    /** On the event loop. */
    private void beginRead(Key key, @Nullable ConsistencyLevel level, CompletableFuture<Record> answer) {
        try {
            peers.quorums().read(key, level, (record, failure) -> {
                if (failure == null) {
                    answer.complete(record.isEmpty() ? new Record() : new Record().copyOf(record));
                } else {
                    answer.completeExceptionally(new QuorumException(failure));
                }
            });
        } catch (QuorumException e) {
            answer.completeExceptionally(e);
        }
    }

    @Override
    public @Nullable SortedElements packed(Key key, Record header, HashSpan span) {
        return readSynced(
                key, header, () -> context.overlay.residents().packed(key, header, span, context.section.nowMillis()));
    }

    @Override
    public MemberCursor members(Key key, Record header, long fromHash) {
        // The command reads the header again when it has ended.
        if (readSynced(key, header, () -> header) != null) {
            return context.reader.members(key, header, fromHash);
        }
        byte[] behind = MemberKeys.before(key, header.causal().type(), fromHash);
        ClusterWalk records = scan(key.database(), key.token(), key.token()).ofMembers(behind);
        return new MemberCursor(records, key, header, fromHash, context.section.nowMillis());
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        return MemberCursor.gather(members(key, header, fromHash), () -> members(key, header, 0), fromHash, wanted);
    }

    /** A delta never changes, and names the one before it. So this node's own copies do if none is missing. */
    @Override
    public List<Delta> deltas(DeltaRange range) {
        Key tree = range.tree();
        node.checkMayWait();
        if (context.isReplicaOf(tree) && ownChain(range.again()) instanceof List<Delta> own) {
            return own;
        }
        ClusterWalk walk = scan(tree.database(), tree.token(), tree.token()).ofMembers(range.start());
        walk.expectMany();
        return range.takeAll(walk);
    }

    private @Nullable List<Delta> ownChain(DeltaRange range) {
        try {
            List<Delta> own = context.reader.deltas(range);
            return range.hasChain() ? own : null;
        } catch (UncheckedIOException e) {
            // The walk meets the damage too, and asks another replica.
            return null;
        }
    }

    @Override
    public boolean gathersAll(Key key) {
        return context.readsMeetWrites(key);
    }

    @Override
    public ClusterWalk scan(int database, long fromToken, long throughToken) {
        node.checkMayWait();
        return new ClusterWalk(peers.quorums(), peers.loop(), database, fromToken, throughToken,
                context.client().readLevel(), context.section.nowMillis(), timeoutMillis);
    }

    @Override
    public long countKeys(int database, int firstSlot, int endSlot) {
        return Arrays.stream(countKeysBySlot(database, firstSlot, endSlot)).sum();
    }

    @Override
    public long[] countKeysBySlot(int database, int firstSlot, int endSlot) {
        node.checkMayWait();
        ConsistencyLevel level = context.client().readLevel();
        return new ClusterCount(peers, database, level, timeoutMillis, (from, to) -> scan(database, from, to))
                .bySlot(firstSlot, endSlot);
    }

    /**
     * Reads the elements of a large set or hash from this node's store. Each change of an element changes the header.
     * So a replica whose stamp is confirmed, and which holds the header that the command has read, has just the
     * elements of that header. Returns null if they are not known to be those.
     */
    private <T> @Nullable T readSynced(Key key, Record header, Supplier<@Nullable T> elements) {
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
