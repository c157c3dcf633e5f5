package io.ringtail.server.clients;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import redis.clients.jedis.util.JedisClusterCRC16;

/** One reply to {@code CLUSTER SLOTS}: the port of the master of each range. */
record SlotPorts(NavigableMap<Long, Long> byFirstSlot) {
    static SlotPorts ask(int port) throws IOException {
        NavigableMap<Long, Long> ports = new TreeMap<>();
        try (RespClient client = new RespClient(port)) {
            for (Object each : (List<?>) Objects.requireNonNull(client.ask("CLUSTER SLOTS"))) {
                List<?> range = (List<?>) each;
                ports.put((Long) range.get(0), (Long) ((List<?>) range.get(2)).get(1));
            }
        }
        return new SlotPorts(ports);
    }

    long of(String key) {
        return byFirstSlot.floorEntry((long) JedisClusterCRC16.getSlot(key)).getValue();
    }

    long slotCount(int port) {
        return LongStream.range(0, 16_384)
                .filter(slot -> byFirstSlot.floorEntry(slot).getValue() == port)
                .count();
    }

    long masterCount() {
        return byFirstSlot.values().stream().distinct().count();
    }
}
