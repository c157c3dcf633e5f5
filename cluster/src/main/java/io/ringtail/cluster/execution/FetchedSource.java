package io.ringtail.cluster.execution;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.scan.NameCursor;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * An event loop's source in a cluster. It never waits: it reads what has been {@link Fetched}, or this node's own
 * record while other replicas confirm it. Otherwise it notes what is missing and restarts the command. Confined to the
 * loop.
 */
final class FetchedSource implements Source {
    /** Elements that a read gathers here. For more it goes to a worker, which reads page after page. */
    private static final int GATHERED_UNLOCKED_MAX = 1024;

    private final Execution execution;
    private final Quorums quorums;
    private final Moment moment;

    FetchedSource(Execution execution, Quorums quorums, Moment moment) {
        this.moment = moment;
        this.execution = execution;
        this.quorums = quorums;
    }

    @Override
    public void read(Key key, Record into, ValuePart part) {
        ClientState client = execution.client;
        JobPlacement placement = client.placement;
        Fetched.Entry entry = placement.isPlaced() || !placement.writes() ? client.fetched.find(key) : null;
        if (entry != null) {
            read(entry, into, part);
        } else if (placement.isPlaced()) {
            if (!readGathered(client.fetched, key, into)) {
                if (placement.isLed()) {
                    execution.fetcher().borrowed.reads(key);
                }
                entry = client.fetched.add(key);
                if (!execution.fetcher().readAtLeader(client, entry)) {
                    throw missing(part);
                }
                read(entry, into, part);
            }
        } else if (!placement.showsReads()
                || client.unsettled.mayLackWrite(key)
                || !quorums.readHere(
                        key, client.fetchLevel(), into, part, client.unsettled.reads(), placement.replyIndex())) {
            throw missing(part);
        }
        if (entry != null || !placement.isPlaced()) {
            moment.read(key, into, entry);
        }
    }

    private Restart missing(ValuePart part) {
        execution.client.placement.want(part == ValuePart.ALL || part == ValuePart.NONE ? part : ValuePart.WARM);
        return Restart.Reason.FETCH.restart();
    }

    private void read(Fetched.Entry entry, Record into, ValuePart part) {
        if (entry.state == Fetched.State.FAILED) {
            throw new QuorumException(entry.failure);
        }
        if (entry.state == Fetched.State.AWAITED) {
            throw missing(part);
        }
        if (!entry.record.isPart() || part == ValuePart.NONE) {
            into.clear().merge(entry.record);
        } else if (!quorums.readHeld(entry.key, into, part) || !haveSameVersions(into, entry.record)) {
            // Only the versions were fetched, and this node does not have that value in memory.
            throw execution.client.placement.isPlaced() ? Restart.Reason.LATER.restart() : missing(part);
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
        ClientState client = execution.client;
        if (client.placement.isLed() && !execution.fetcher().borrowed.covers(key)) {
            return false;
        }
        Fetched.Entry entry = client.placement.isPlaced() ? client.fetched.add(key) : null;
        return entry == null || entry.state != Fetched.State.AWAITED || execution.fetcher().readAtLeader(client, entry);
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        List<byte[]> outside = gatherOutside(key, header, fromHash, wanted, toChange);
        byte[][] held = NameCursor.ofHeld(key, header, 0, execution.section.nowMillis()).names();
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
        ClientState client = execution.client;
        if (wanted > GATHERED_UNLOCKED_MAX && !client.placement.writes() && !client.staysOnLoop) {
            throw Restart.Reason.WORKER.restart();
        }
        if (client.placement.isPlaced()) {
            for (MemberGathering gathering : client.fetched.gatherings) {
                if (gathering.isDone() && gathering.isOf(key, wanted, toChange)) {
                    moment.walked();
                    return gathering.members();
                }
            }
            client.fetched.gatherings.add(new MemberGathering(key, header, fromHash, wanted, toChange));
        }
        throw missing(ValuePart.ALL);
    }

    @Override
    public PausingCursor members(Key key, Record header, long fromHash) {
        return NameCursor.of(key, header, gather(key, header, 0, Integer.MAX_VALUE, false), fromHash);
    }

    @Override
    public long countMembers(Key key, Record header) {
        return gather(key, header, 0, Integer.MAX_VALUE, false).size();
    }

    @Override
    public boolean gathersAll(Key key) {
        return readsMeetWrites(execution, key);
    }

    /** Whether the client's reads of a key find every acknowledged write. */
    static boolean readsMeetWrites(Execution execution, Key key) {
        Ring ring = execution.ring();
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        int replicas = ring.replicas(keyspace, key.token()).count();
        ConsistencyLevel read = Objects.requireNonNullElse(execution.client.fetchLevel(), keyspace.readLevel());
        ConsistencyLevel write = Objects.requireNonNullElse(execution.client.writeLevel(), keyspace.writeLevel());
        return read.scope() == ConsistencyLevel.Scope.ALL
                && write.scope() == ConsistencyLevel.Scope.ALL
                && read.required(replicas) + write.required(replicas) > replicas;
    }

    @Override
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        throw Restart.Reason.WORKER.restart();
    }
}
