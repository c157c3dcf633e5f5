package io.ringtail.cluster.node;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.settle.Horizon;
import io.ringtail.cluster.settle.HorizonReport;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Asks each other member for its {@link HorizonReport}, until it has answered. Confined to the control loop. */
final class HorizonPoll {
    private static final long ANSWER_MILLIS = 1_000;

    private final long selfId;
    private final RingView ringView;
    private final Calls calls;
    private final MessageWriter message = new MessageWriter();
    private final Map<Long, HorizonReport> reports = new TreeMap<>();
    private final Set<Long> awaited = new HashSet<>();

    HorizonPoll(long selfId, RingView ringView, Calls calls) {
        this.selfId = selfId;
        this.ringView = ringView;
        this.calls = calls;
    }

    /**
     * Asks the members whose reports are missing, and returns the reports that have come so far.
     *
     * @param isForVerdict whether only reports of the topology's epoch count
     */
    Map<Long, HorizonReport> poll(Topology topology, boolean isForVerdict) {
        reports.entrySet()
                .removeIf(each -> topology.indexOf(each.getKey()) < 0
                        || (isForVerdict && each.getValue().epoch() != topology.epoch()));
        for (Member member : topology.members()) {
            long id = member.id();
            if (id == selfId || reports.containsKey(id) || awaited.contains(id)) {
                continue;
            }
            if (calls.version(id) >= ProtocolVersion.HORIZONS) {
                ask(id, isForVerdict);
            } else if (calls.version(id) != 0) {
                // A cluster with an older member has no horizon yet.
                reports.put(id, new HorizonReport(topology.epoch(), Horizon.NONE, false, new BitSet()));
            }
        }
        return reports;
    }

    private void ask(long memberId, boolean isForVerdict) {
        Calls.begin(message, MessageType.HORIZON).writeBoolean(isForVerdict);
        if (calls.ask(
                memberId, message, ANSWER_MILLIS, body -> answered(memberId, body), _ -> awaited.remove(memberId))) {
            awaited.add(memberId);
        }
    }

    private void answered(long memberId, MessageReader body) {
        awaited.remove(memberId);
        HorizonReport report = HorizonReport.read(body);
        reports.put(memberId, report);
        if (report.epoch() > ringView.ring().epoch()) {
            ringView.heardOfEpoch(memberId, report.epoch());
        }
    }
}
