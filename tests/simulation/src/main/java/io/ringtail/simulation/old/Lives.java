package io.ringtail.simulation.old;

import io.ringtail.cluster.topology.Member;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.node.NodeWaits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Follows the lives of keys, to tell which {@link Milestone}s a run reaches. Confined to the world's thread. */
final class Lives {
    private final AgingCluster cluster;
    private final Journal journal;
    private final Map<String, Long> changedMillis = new HashMap<>();
    private final Set<String> counted = new HashSet<>();
    private final Map<String, List<Long>> replicas = new HashMap<>();
    private final Map<String, Set<Long>> formerReplicas = new HashMap<>();

    Lives(AgingCluster cluster, Journal journal) {
        this.cluster = cluster;
        this.journal = journal;
    }

    /** An edit is about to be made. */
    void before(KeyModel model, Edit edit) {
        long nowMillis = cluster.nowMillis();
        for (String key : edit.keys()) {
            if (edit.result().get(key, nowMillis) instanceof ModelValue next && isSettledDead(model, key)) {
                noteReuse(model, key, next.type());
            }
            if (model.get(key, nowMillis) == null) {
                counted.remove(key);
            }
            if (edit.commands().stream().anyMatch(command -> command.contains("INCRBY " + key))) {
                counted.add(key);
            }
            changedMillis.put(key, nowMillis);
        }
    }

    boolean isSettledDead(KeyModel model, String key) {
        return changedMillis.get(key) instanceof Long changed
                && model.get(key, cluster.nowMillis()) == null
                && cluster.isSettled(key, Math.max(changed, lastDeadline(model, key) + NodeWaits.OLD.driftMaxMillis()));
    }

    private static long lastDeadline(KeyModel model, String key) {
        return model.values().get(key) instanceof ModelValue last
                ? last.deadlines().max().orElse(0)
                : 0;
    }

    private void noteReuse(KeyModel model, String key, ValueType type) {
        boolean hasExpired = lastDeadline(model, key) > changedMillis.getOrDefault(key, 0L);
        journal.reach(hasExpired ? Milestone.REUSED_AFTER_EXPIRY : Milestone.REUSED_AFTER_DELETION);
        if (type != model.lastType(key)) {
            journal.reach(Milestone.REUSED_AS_ANOTHER_TYPE);
        } else if (counted.contains(key)) {
            journal.reach(Milestone.COUNTER_REUSED);
        }
        List<Long> ids = replicasOf(key);
        Set<Boolean> arePurged = cluster.running().stream()
                .filter(node -> ids.contains(node.memberId()))
                .map(node -> held(node, key).isEmpty())
                .collect(Collectors.toSet());
        journal.reach(
                arePurged.size() > 1
                        ? Milestone.REUSED_HALF_PURGED
                        : arePurged.contains(true) ? Milestone.REUSED_PURGED : Milestone.REUSED_UNPURGED);
    }

    /** The members have changed. */
    void notePlacement(List<String> keys) {
        noteMembers(replicasOf(keys.getFirst()).size());
        for (String key : keys) {
            List<Long> now = replicasOf(key);
            Set<Long> former = formerReplicas.computeIfAbsent(key, _ -> new HashSet<>());
            if (now.stream().anyMatch(former::contains)) {
                journal.reach(Milestone.PARTITION_RETURNED);
            }
            former.addAll(replicas.getOrDefault(key, List.of()));
            now.forEach(former::remove);
            replicas.put(key, now);
        }
    }

    private void noteMembers(int replicaCount) {
        List<Member> members = cluster.topology().members();
        if (members.size() >= 10) {
            journal.reach(Milestone.TEN_MEMBERS);
        }
        if (members.size() > replicaCount
                && members.stream().map(Member::rack).distinct().count() > 1) {
            journal.reach(Milestone.SEVERAL_RACKS);
        }
        if (members.stream().map(Member::weight).distinct().count() > 1) {
            journal.reach(Milestone.UNEQUAL_WEIGHTS);
        }
        if (cluster.indexes().stream().map(cluster::node).anyMatch(SimulatedNode::hasDelayedBundles)) {
            journal.reach(Milestone.COMMANDS_PACED);
        }
        if (cluster.isMixed()) {
            journal.reach(Milestone.MIXED_VERSIONS);
        }
    }

    private List<Long> replicasOf(String key) {
        return cluster.running().getFirst().replicas(key.getBytes(StandardCharsets.UTF_8));
    }

    /** The record in a node's store, dead or alive; empty if there is none. */
    static Record held(SimulatedNode node, String key) {
        Record record = new Record();
        try (StoreSession session = node.store().session()) {
            Lookup lookup = session.get(new Key().set(0, key.getBytes(StandardCharsets.UTF_8)), record, true);
            return lookup == Lookup.FOUND ? record : record.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
