package io.ringtail.cluster.node;

import io.ringtail.cluster.hint.HintBatch;
import io.ringtail.cluster.hint.HintSender;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.topology.Member;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends hints as what they once were: records in one {@code WRITE}, each clearing of a database as a {@code CLEAR}.
 * What the member refuses because it has something later has done its duty too.
 *
 * <p>The control loop asks. The messages are made on the event loop of the {@link ReplicaSender}.
 */
final class HintWrites implements HintSender {
    /** This node as a replica. */
    interface OwnReplica {
        /** Merges some of a batch's records and syncs the log; whether that worked. Blocks. */
        boolean keep(HintBatch batch, List<Integer> indexes);
    }

    private final long selfId;
    private final OwnReplica here;
    private final ReplicaSender sender;
    private final RingView ringView;
    private final Key key = new Key();
    private final Record record = new Record();

    /** @param here what merges that of which this node has become a replica */
    HintWrites(long selfId, ReplicaSender sender, RingView ringView, OwnReplica here) {
        this.selfId = selfId;
        this.here = here;
        this.sender = sender;
        this.ringView = ringView;
    }

    @Override
    public boolean send(long target, HintBatch batch, Consumer<Boolean> acknowledged) {
        // A member with a slow clock refuses records for the time being. Only an owed hint is worth another try.
        ReplicaSender.Verdict verdict =
                batch.hasOwed() ? body -> !isRefusedForClock(body, batch) : ReplicaSender.Verdict.ANY;
        sender.send(verdict, acknowledged, lot -> send(target, batch, lot));
        return true;
    }

    private static boolean isRefusedForClock(MessageReader answer, HintBatch batch) {
        ReplicaFormat.Hider[] hiders = ReplicaFormat.readHiders(answer, batch.count());
        return hiders != null
                && Arrays.stream(hiders)
                        .anyMatch(each -> each != null && each.hlc() == ReplicaFormat.REFUSED_FOR_CLOCK);
    }

    /** On the sender's event loop. */
    private void send(long target, HintBatch batch, ReplicaSender.Lot lot) {
        List<Integer> floors = new ArrayList<>();
        List<Integer> strays = new ArrayList<>();
        List<Integer> records = new ArrayList<>();
        Ring ring = ringView.ring();
        long epoch = ring.epoch();
        int targetIndex = ring.topology().indexOf(target);
        for (int i = 0; i < batch.count(); i++) {
            if (batch.isFloor(i)) {
                floors.add(i);
            } else if (isStray(replicas(ring, batch.key(i, key)), targetIndex)) {
                strays.add(i);
            } else {
                records.add(i);
            }
        }
        if (!records.isEmpty()) {
            write(target, epoch, batch, records, lot);
        }
        bringStrays(ring, batch, strays, lot);
        for (long memberId : floors.isEmpty() ? List.<Long>of() : tellOfFloors(ring, target)) {
            for (int index : floors) {
                lot.clear(memberId, epoch, batch.floorHlc(index), batch.floorDatabase(index));
            }
        }
    }

    private void write(long memberId, long epoch, HintBatch batch, List<Integer> indexes, ReplicaSender.Lot lot) {
        lot.begin(MessageType.WRITE, epoch, indexes.size());
        for (int index : indexes) {
            lot.addRecord(batch.key(index, key), batch.record(index, record));
        }
        // It is a slice of the batch.
        Record ignored = record.clear();
        lot.send(memberId);
    }

    /**
     * Who is to be told of a clearing that a member has missed: the member; while partitions are handed over all
     * others, too, some of which it may have told nothing of it.
     */
    private List<Long> tellOfFloors(Ring ring, long target) {
        List<Member> members = ring.topology().members();
        boolean moving = ring.topology().transition().isMoving();
        return members.stream().map(Member::id).filter(id -> id == target || (moving && id != selfId)).toList();
    }

    /**
     * Whether the target does not have the key, or may soon have it no more: while a partition is handed over what its
     * target has been sent may have been sent on already.
     */
    private static boolean isStray(ReplicaSet replicas, int targetIndex) {
        return !replicas.contains(targetIndex) || replicas.receivers().length > 0;
    }

    private static ReplicaSet replicas(Ring ring, Key of) {
        return ring.replicas(ring.keyspace(of.bytes(), of.userKeyOffset(), of.userKeySize()), of.token());
    }

    /**
     * Brings what the target does not have any more, because its partition was handed over or it has gone, to all who
     * have it now: in a sloppy keyspace the hint may be all that is left of an acknowledged write.
     */
    private void bringStrays(Ring ring, HintBatch batch, List<Integer> strays, ReplicaSender.Lot lot) {
        Map<Integer, List<Integer>> byMember = new TreeMap<>();
        for (int index : strays) {
            ReplicaSet replicas = replicas(ring, batch.key(index, key));
            for (int i = 0; i < replicas.count(); i++) {
                byMember.computeIfAbsent(replicas.preference()[i], unused -> new ArrayList<>()).add(index);
            }
        }
        byMember.forEach((member, indexes) -> {
            long memberId = ring.topology().members().get(member).id();
            if (memberId == selfId) {
                lot.offload(() -> here.keep(batch, indexes));
                return;
            }
            write(memberId, ring.epoch(), batch, indexes, lot);
        });
    }
}
