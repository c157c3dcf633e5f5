package io.ringtail.server.cache;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The bytes of one keyspace in each partition: either what one walk has found, or what the replicas agree on. Confined
 * to one thread.
 *
 * <p>A sum of the nodes' own shares would be simpler. But shares change hands when a node goes down or comes back, so
 * that sum would count some keys twice or not at all, and would believe a node that has missed writes.
 */
final class PartitionSizes {
    private static final int ENTRY_BYTES = Short.BYTES + Long.BYTES;

    private final long[] bytes;

    PartitionSizes(int partitions) {
        bytes = new long[partitions];
    }

    int partitions() {
        return bytes.length;
    }

    void add(int partition, long size) {
        bytes[partition] += size;
    }

    long sum() {
        return Arrays.stream(bytes).sum();
    }

    /** The sizes of the partitions that a node holds. The layout is in {@code docs/formats/node-protocol.md}. */
    byte[] report(IntPredicate isHeld) {
        int[] held = IntStream.range(0, bytes.length).filter(isHeld).toArray();
        ByteBuffer out = ByteBuffer.allocate(held.length * ENTRY_BYTES);
        for (int partition : held) {
            out.putShort((short) partition).putLong(bytes[partition]);
        }
        return out.array();
    }

    /**
     * Gives each partition the median of its reports, so that one replica that is behind changes nothing. Between two
     * middle reports the size moves as little as it can. A partition without a report keeps its size.
     */
    void agreeWith(Collection<byte[]> reports) {
        List<List<Long>> told =
                Stream.<List<Long>>generate(ArrayList::new).limit(bytes.length).toList();
        for (byte[] report : reports) {
            ByteBuffer in = ByteBuffer.wrap(report);
            while (in.remaining() >= ENTRY_BYTES) {
                int partition = Short.toUnsignedInt(in.getShort());
                long size = in.getLong();
                if (partition < bytes.length) {
                    told.get(partition).add(size);
                }
            }
        }
        for (int partition = 0; partition < bytes.length; partition++) {
            List<Long> sizes = told.get(partition);
            if (!sizes.isEmpty()) {
                sizes.sort(null);
                bytes[partition] =
                        Math.clamp(bytes[partition], sizes.get((sizes.size() - 1) / 2), sizes.get(sizes.size() / 2));
            }
        }
    }
}
