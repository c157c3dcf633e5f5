package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.DeltaGathering;
import io.ringtail.cluster.fetch.Fetched;
import io.ringtail.cluster.fetch.FetchedRecord;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.MemberGathering;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.scan.NameCursor;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.strict.BorrowedLocks;
import io.ringtail.cluster.strict.SnapshotCheck;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An event loop's source in a cluster. It never waits: it reads what has been {@link Fetched}, or this node's own
 * record while other replicas confirm it. Otherwise it notes what is missing and restarts the command. Confined to the
 * loop.
 */
final class FetchedSource implements Source {
    /** Of a millisecond each. */
    private static final int PACKING_WAITS_MAX = 32;
    /** The same for a job that holds up the others of its slot. */
    private static final int LED_PACKING_WAITS_MAX = 2;

    private static final int IDLE_PREFETCHES_MAX = 4;

    private final RunContext context;
    private final Quorums quorums;
    private final Fetcher fetcher;
    private final BorrowedLocks borrowed;
    private final SnapshotCheck snapshot;

    private final Key digestKey = new Key();
    private final Record digest = new Record();

    /** Since the last read. */
    private int idlePrefetches;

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
        idlePrefetches = 0;
        ClientState client = context.client();
        FetchedRecord entry = client.isPlaced() || !client.intent.writes() ? client.fetched.find(key) : null;
        entry = entry != null && entry.isSkipped() && !client.isPlaced() ? null : entry;
        if (entry != null) {
            read(entry, into, part);
        } else if (client.isPlaced()) {
            if (!readGathered(client.fetched, key, into)) {
                if (client.isLed()) {
                    borrowed.reads(key);
                }
                if (!fetcher.readCurrent(client, key, into, part)) {
                    FetchedRecord ignored = client.fetched.add(key);
                    throw missing(part);
                }
                snapshot.read(key, into, null);
            }
        } else if (!client.reply.mayBeShown()
                || client.pending.mayLackWrite(key)
                || !quorums.readHere(
                        key, client.fetchLevel(), into, part, client.pending.reads(), client.reply.index())) {
            throw missing(part);
        }
        if (entry != null || !client.isPlaced()) {
            snapshot.read(key, into, entry);
        }
    }

    /** Writes that go to a leader reach the store in a later turn, so a loop that has only those skips this. */
    @Override
    public void prefetch(Key[] keys, int count) {
        if (idlePrefetches < IDLE_PREFETCHES_MAX) {
            idlePrefetches++;
            fetcher.prefetch(keys, count);
        }
    }

    private Restart missing(ValuePart part) {
        context.client().fetched.want(part == ValuePart.ALL || part == ValuePart.NONE ? part : ValuePart.WARM);
        return Reroute.FETCH.restart();
    }

    private void read(FetchedRecord entry, Record into, ValuePart part) {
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
            throw context.client().isPlaced() ? Pause.LATER.restart() : missing(part);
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
        if (client.isLed() && !borrowed.covers(key)) {
            return false;
        }
        boolean fetches = client.isPlaced() && !fetcher.seemsCurrent(client, key);
        FetchedRecord entry = fetches ? client.fetched.add(key) : null;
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
        if (wanted > MemberGathering.BRIEF_MAX && !client.intent.writes() && !client.staysOnLoop()) {
            throw Pause.WORKER.restart();
        }
        if (!client.isPlaced()) {
            throw missing(ValuePart.ALL);
        }
        long nowMillis = context.section.nowMillis();
        List<MemberGathering> gatherings = client.fetched.gatherings;
        MemberGathering done = gatherings.stream()
                .filter(each -> each.isDone() && each.isOf(key, wanted, toChange))
                .findFirst()
                .orElse(null);
        if (done == null) {
            gatherings.add(new MemberGathering(key, header, fromHash, wanted, toChange, nowMillis));
        } else if (done.members(nowMillis) instanceof List<byte[]> left) {
            snapshot.walked();
            return left;
        } else {
            gatherings.remove(done);
            gatherings.add(done.wider(nowMillis));
        }
        throw missing(ValuePart.ALL);
    }

    /** This node's own elements, if it is their leader, or while other replicas confirm their stamp or their digest. */
    @Override
    public @Nullable SortedElements packed(Key key, Record header, HashSpan span) {
        ClientState client = context.client();
        if (client.isLed() && !span.isOpen() && client.fetched.hasMetColdRead()) {
            // Each run picks anew, and would fetch one cold record after the other. A gathering brings them all.
            return null;
        }
        if (client.isLed()) {
            SortedElements own = fetcher.isCurrent(client, key) ? ownElements(key, header, span) : null;
            // A stray may have come while they were copied.
            return fetcher.isCurrent(client, key) ? own : null;
        }
        if (client.isPlaced()
                || !client.reply.mayBeShown()
                || client.fetched.find(key) != null
                || client.pending.mayLackWrite(key)) {
            return null;
        }
        SortedElements own = ownElements(key, header, span);
        if (own == null) {
            return null;
        }
        read(MemberKeys.setDigest(digestKey, key), digest, ValuePart.ALL);
        if (!own.hasDigest(digest.actor())) {
            // Another event loop has just changed an element.
            throw missing(ValuePart.ALL);
        }
        return own;
    }

    /** A short wait for the packing costs less than a walk of all elements at a quorum. */
    private @Nullable SortedElements ownElements(Key key, Record header, HashSpan span) {
        ClientState client = context.client();
        SortedElements own = context.overlay.residents().packed(key, header, span, context.section.nowMillis());
        if (own == null
                && client.suspension() == null
                && context.overlay
                        .residents()
                        .packSoon(key, Objects.requireNonNull(context.peers).loop()::offload)
                && span.isOpen()
                && client.findings().waitsForPacking(client.isLed() ? LED_PACKING_WAITS_MAX : PACKING_WAITS_MAX)) {
            throw Pause.BUSY.restart();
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
        if (!client.isPlaced()) {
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
        throw Pause.WORKER.restart();
    }
}
