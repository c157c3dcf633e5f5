package io.ringtail.simulation.old;

import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Appearance;
import io.ringtail.engine.record.HeaderAbove;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.check.Held;
import io.ringtail.simulation.check.InSyncMeansEqual;
import io.ringtail.simulation.check.Violation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the stores of all members at one moment, as a witness of stamps and trust. Confined to the world's thread.
 */
final class StampWitness {
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<InSyncMeansEqual.Replica> replicas = new ArrayList<>();

    StampWitness(AgingCluster cluster) {
        for (int index : cluster.indexes()) {
            if (cluster.size() > 1 && cluster.machine(index).isOn()) {
                nodes.add(cluster.node(index));
                replicas.add(read(index, cluster.node(index), cluster.nowMillis()));
            }
        }
    }

    /** Leaves out what no reader sees, because each replica purges that in its own time. */
    private static InSyncMeansEqual.Replica read(int index, SimulatedNode node, long nowMillis) {
        Map<String, Integer> positions = new HashMap<>();
        Map<String, Held> contents = new HashMap<>();
        HeaderAbove above = new HeaderAbove();
        try (StoreSession session = node.store().session();
                RecordCursor all = session.scan(0, -1)) {
            while (all.next()) {
                Key key = all.key();
                String seen = appearance(above, key, all.record(), nowMillis);
                if (!seen.isEmpty() && node.leadership().stamps.layout().of(key) instanceof SlotStamp stamp) {
                    positions.put(nameOf(key), stamp.position);
                    contents.put(nameOf(key), Held.NOTHING.withValue(seen));
                }
            }
        }
        return new InSyncMeansEqual.Replica(index, positions, node::stamp, contents);
    }

    private static String appearance(HeaderAbove above, Key key, Record record, long nowMillis) {
        if (!key.hasSubkey()) {
            above.meet(key, record);
            return Appearance.of(record, nowMillis);
        }
        Record header = above.record();
        boolean isShown = above.isAbove(key)
                && header.hasMember(record, nowMillis)
                && !TreeHeader.voids(header, key, record)
                && header.withoutVoidCounts(record).isLive(nowMillis);
        return isShown ? record.hlc() + " value " + Arrays.hashCode(record.value()) : "";
    }

    private static String nameOf(Key key) {
        String name = key.database() + " " + new String(key.userKey(), StandardCharsets.ISO_8859_1);
        return key.hasSubkey()
                ? Held.member(name, HexFormat.of().formatHex(key.bytes(), key.subkeyOffset(), key.size()))
                : name;
    }

    void checkStamps() {
        if (replicas.stream()
                .anyMatch(replica ->
                        replica.slots().values().stream().map(replica.stamps()).anyMatch(Objects::nonNull))) {
            List<Violation> violations = InSyncMeansEqual.check(replicas);
            Shortcut.STAMP.check(violations.isEmpty(), violations::toString);
        }
    }

    /** The cluster has to be calm. A deposed leader may still trust its store, though it can commit nothing. */
    void checkStampsAndTrust(List<String> strictKeys) {
        checkStamps();
        for (String name : strictKeys) {
            Key key = new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
            for (int i = 0; i < nodes.size(); i++) {
                if (trusts(nodes.get(i), key)) {
                    checkTrust(i, key);
                }
            }
        }
    }

    private boolean trusts(SimulatedNode node, Key key) {
        return shardOf(node, key) instanceof Shard shard
                && shard.term() != 0
                && nodes.stream()
                        .noneMatch(other -> shardOf(other, key) instanceof Shard known && known.isOver(shard.term()))
                && node.leadership().stamps.layout().of(key) instanceof SlotStamp stamp
                && stamp.currentBase(shard.term()) != 0;
    }

    private static @Nullable Shard shardOf(SimulatedNode node, Key key) {
        return node.leadership().local.shards().of(key);
    }

    /** Every change of a collection changes its header, so the header stands for the elements. */
    private void checkTrust(int leader, Key key) {
        List<Long> ids = nodes.get(leader).replicas(key.userKey());
        List<Held> copies = IntStream.range(0, nodes.size())
                .filter(i -> ids.contains(nodes.get(i).memberId()))
                .mapToObj(i -> held(i, key))
                .toList();
        Shortcut.TRUST.check(
                2 * Collections.frequency(copies, held(leader, key)) > ids.size(),
                () -> "the leader of " + key + " holds " + held(leader, key) + ", and the replicas hold " + copies);
    }

    private Held held(int node, Key key) {
        return replicas.get(node).contents().getOrDefault(nameOf(key), Held.NOTHING);
    }
}
