package io.ringtail.simulation;

import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.simulation.check.InodeState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds all inodes and pointers in the stores of a cluster. It merges what the replicas hold, because a single replica
 * may have missed a change. It shares no code with the search for orphans, which it is to check. Stateless.
 */
final class InodeCensus {
    private record Merged(Key key, Record record) {}

    private InodeCensus() {}

    static InodeState of(SimulatedCluster cluster) {
        List<InodeState.Pointer> pointers = new ArrayList<>();
        Set<String> inodes = new TreeSet<>();
        Map<String, String> backPointers = new TreeMap<>();
        for (Merged each : merge(cluster).values()) {
            if (!each.record.isLive(cluster.lowestWallMillis())) {
                continue;
            }
            if (Inodes.isBackPointer(each.key) && Inodes.nameOf(each.record) instanceof Key name) {
                backPointers.put(inodeName(each.key), text(name));
            } else if (each.key.database() == Key.HIDDEN_DATABASE) {
                inodes.add(inodeName(each.key));
            } else if (each.record.isPointer()) {
                boolean mayHaveExpired = !each.record.isLive(cluster.highestWallMillis());
                pointers.add(
                        new InodeState.Pointer(text(each.key), inodeName(Inodes.target(each.record)), mayHaveExpired));
            }
        }
        return new InodeState(pointers, inodes, backPointers);
    }

    private static Map<String, Merged> merge(SimulatedCluster cluster) {
        List<SimulatedNode> nodes = cluster.staying().values().stream()
                .filter(SimulatedNode::isReady)
                .toList();
        Map<String, Merged> merged = new TreeMap<>();
        for (SimulatedNode node : nodes) {
            node.forEachKey((key, record) -> {
                if (node.replicas(key.userKey()).contains(node.memberId())) {
                    Key kept = new Key().setEncoded(key.bytes(), 0, key.size());
                    merged.computeIfAbsent(
                                    HexFormat.of().formatHex(key.bytes(), 0, key.size()),
                                    _ -> new Merged(kept, new Record()))
                            .record
                            .merge(record)
                            .detach();
                }
            });
        }
        for (Merged each : merged.values()) {
            nodes.stream()
                    .mapToLong(node -> node.store().floor(each.key.database()))
                    .filter(hlc -> hlc != 0)
                    .forEach(each.record::forgetThrough);
        }
        return merged;
    }

    private static String text(Key key) {
        return new String(key.userKey(), StandardCharsets.UTF_8);
    }

    private static String inodeName(Key inode) {
        byte[] name = inode.userKey();
        int numberOffset = name.length - Inodes.NUMBER_SIZE;
        return new String(name, 0, numberOffset, StandardCharsets.UTF_8) + "#"
                + HexFormat.of().formatHex(name, numberOffset, name.length);
    }
}
