package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.DeltaGathering;
import io.ringtail.cluster.fetch.Fetched;
import io.ringtail.cluster.fetch.FetchedRecord;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.JobPlacement;
import io.ringtail.cluster.fetch.MemberGathering;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.scan.NameCursor;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.strict.BorrowedLocks;
import io.ringtail.cluster.strict.SnapshotCheck;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.SortedElements;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An event loop's source in a cluster. It never waits: it reads what has been {@link Fetched}, or this node's own
 * record while other replicas confirm it. Otherwise it notes what is missing and restarts the command. Confined to the
 * loop.
 */
final class FetchedSource implements Source {
    /** Elements that a read gathers here. For more it goes to a worker, which reads page after page. */
    private static final int GATHERED_UNLOCKED_MAX = 1024;

    private final RunContext context;
    private final Quorums quorums;
    private final Fetcher fetcher;
    private final BorrowedLocks borrowed;
    private final SnapshotCheck snapshot;
    private final Key digestKey = new Key();
    private final Record digest = new Record();

    FetchedSource(
            RunContext context, Quorums quorums, Fetcher fetcher, BorrowedLocks borrowed, SnapshotCheck snapshot) {
        this.fetcher = fetcher;
        this.borrowed = borrowed;
        this.snapshot = snapshot;
        this.context = context;
        this.quorums = quorums;
    }

    @Override
    public void read(Key key, Record into, ValuePart part) {
        ClientState client = context.client();
        JobPlacement placement = client.placement;
        FetchedRecord entry = placement.isPlaced() || !placement.writes() ? client.fetched.find(key) : null;
        if (entry != null) {
            read(entry, into, part);
        } else if (placement.isPlaced()) {
            if (!readGathered(client.fetched, key, into)) {
                if (placement.isLed()) {
                    borrowed.reads(key);
                }
                entry = client.fetched.add(key);
                if (!fetcher.readAtLeader(client, entry)) {
                    throw missing(part);
                }
                read(entry, into, part);
            }
        } else if (!placement.showsReads()
                || client.pending.mayLackWrite(key)
                || !quorums.readHere(
                        key, client.fetchLevel(), into, part, client.pending.reads(), placement.replyIndex())) {
            throw missing(part);
        }
        if (entry != null || !placement.isPlaced()) {
            snapshot.read(key, into, entry);
        }
    }

    private Restart missing(ValuePart part) {
        context.client().placement.want(part == ValuePart.ALL || part == ValuePart.NONE ? part : ValuePart.WARM);
        return Restart.Reason.FETCH.restart();
    }

    private void read(FetchedRecord entry, Record into, ValuePart part) {
        if (entry.isSkipped() && !context.client().placement.isPlaced()) {
            throw missing(part);
        }
        entry.checkRead();
        if (entry.isAwaited()) {
            throw missing(part);
        }
        if (entry.readWhole(into)) {
            return;
        }
        if (part == ValuePart.NONE) {
            into.clear().merge(entry.record());
        } else if (!quorums.readHeld(entry.key, into, part) || !haveSameVersions(into, entry.record())) {
            // Only the versions were fetched, and this node does not have that value in memory.
            throw context.client().placement.isPlaced() ? Restart.Reason.LATER.restart() : missing(part);
        }
    }

    private static boolean haveSameVersions(Record a, Record b) {
        return !a.isCausal()
                && a.hasValue()
                && a.isTombstone() == b.isTombstone()
                && a.hlc() == b.hlc()
                && a.actor() == b.actor()
                && a.expiryHlc() == b.expiryHlc()
                && a.expiryActor() == b.expiryActor();
    }

    private static boolean readGathered(Fetched fetched, Key key, Record into) {
        for (MemberGathering gathering : fetched.gatherings) {
            if (gathering.read(key, into)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean expect(Key key) {
        ClientState client = context.client();
        if (client.placement.isLed() && !borrowed.covers(key)) {
            return false;
        }
        FetchedRecord entry = client.placement.isPlaced() ? client.fetched.add(key) : null;
        return entry == null || !entry.isAwaited() || fetcher.readAtLeader(client, entry);
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        List<byte[]> outside = gatherOutside(key, header, fromHash, wanted, toChange);
        byte[][] held = NameCursor.ofHeld(key, header, 0, context.section.nowMillis()).names();
        if (held.length == 0) {
            return outside;
        }
        // The collection has just become large, or two nodes have changed it at the same time.
        TreeSet<byte[]> all = new TreeSet<>(MemberOrder::compare);
        all.addAll(outside);
        all.addAll(List.of(held));
        return MemberOrder.from(all.toArray(byte[][]::new), fromHash, wanted);
    }

    private List<byte[]> gatherOutside(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        ClientState client = context.client();
        if (wanted > GATHERED_UNLOCKED_MAX && !client.placement.writes() && !client.staysOnLoop()) {
            throw Restart.Reason.WORKER.restart();
        }
        if (client.placement.isPlaced()) {
            for (MemberGathering gathering : client.fetched.gatherings) {
                if (gathering.isDone() && gathering.isOf(key, wanted, toChange)) {
                    snapshot.walked();
                    return gathering.members();
                }
            }
            long nowMillis = context.section.nowMillis();
            client.fetched.gatherings.add(new MemberGathering(key, header, fromHash, wanted, toChange, nowMillis));
        }
        throw missing(ValuePart.ALL);
    }

    /** This node's own elements, while other replicas confirm that they have the same digest. */
    @Override
    public @Nullable SortedElements packed(Key key, Record header) {
        ClientState client = context.client();
        JobPlacement placement = client.placement;
        if (placement.isPlaced()
                || !placement.showsReads()
                || client.fetched.find(key) != null
                || client.pending.mayLackWrite(key)) {
            return null;
        }
        SortedElements own = context.overlay.residents().packed(key, header, context.section.nowMillis());
        if (own == null) {
            return null;
        }
        read(MemberKeys.setDigest(digestKey, key), digest, ValuePart.ALL);
        if (digest.actor() != own.digest()) {
            // Another event loop has just changed an element.
            throw missing(ValuePart.ALL);
        }
        return own;
    }

    @Override
    public PausingCursor members(Key key, Record header, long fromHash) {
        return NameCursor.of(key, header, gather(key, header, 0, Integer.MAX_VALUE, false), fromHash);
    }

    @Override
    public List<Delta> deltas(DeltaRange range) {
        ClientState client = context.client();
        if (!client.placement.isPlaced()) {
            throw missing(ValuePart.ALL);
        }
        for (DeltaGathering gathered : client.fetched.chains) {
            if (gathered.isOf(range)) {
                return gathered.deltas();
            }
        }
        throw client.fetched.miss(new Fetched.Missing.Deltas(new DeltaGathering(range)));
    }

    @Override
    public long countMembers(Key key, Record header) {
        return gather(key, header, 0, Integer.MAX_VALUE, false).size();
    }

    @Override
    public boolean gathersAll(Key key) {
        return context.readsMeetWrites(key);
    }

    @Override
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        throw Restart.Reason.WORKER.restart();
    }
}
