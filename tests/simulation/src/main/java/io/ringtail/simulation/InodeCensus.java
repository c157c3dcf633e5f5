package io.ringtail.simulation;

import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.simulation.check.InodeState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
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
    private InodeCensus() {}

    static InodeState of(SimulatedCluster cluster) {
        List<InodeState.Pointer> pointers = new ArrayList<>();
        Set<String> inodes = new TreeSet<>();
        Map<String, String> backPointers = new TreeMap<>();
        merge(cluster).forEach((key, record) -> {
            if (!record.isLive(cluster.lowestWallMillis())) {
                return;
            }
            if (Inodes.isBackPointer(key) && Inodes.nameOf(record) instanceof Key name) {
                backPointers.put(inodeName(key), text(name));
            } else if (key.database() == Key.HIDDEN_DATABASE) {
                inodes.add(inodeName(key));
            } else if (record.isPointer()) {
                boolean mayHaveExpired = !record.isLive(cluster.highestWallMillis());
                pointers.add(new InodeState.Pointer(text(key), inodeName(Inodes.target(record)), mayHaveExpired));
            }
        });
        return new InodeState(pointers, inodes, backPointers);
    }

    private static Map<Key, Record> merge(SimulatedCluster cluster) {
        List<SimulatedNode> nodes = cluster.staying().values().stream()
                .filter(SimulatedNode::isReady)
                .toList();
        Map<Key, Record> merged =
                new TreeMap<>((a, b) -> Arrays.compareUnsigned(a.bytes(), 0, a.size(), b.bytes(), 0, b.size()));
        for (SimulatedNode node : nodes) {
            node.forEachKey((key, record) -> {
                if (node.replicas(key.userKey()).contains(node.memberId())) {
                    Key kept = new Key().setEncoded(key.bytes(), 0, key.size());
                    Record known = merged.computeIfAbsent(kept, _ -> new Record());
                    known.merge(record).detach();
                }
            });
        }
        merged.forEach((key, record) -> nodes.stream()
                .mapToLong(node -> node.store().floor(key.database()))
                .filter(hlc -> hlc != 0)
                .forEach(record::forgetThrough));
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
