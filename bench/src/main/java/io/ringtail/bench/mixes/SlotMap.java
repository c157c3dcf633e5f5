package io.ringtail.bench.mixes;

import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a client in cluster mode learns from {@code CLUSTER SLOTS}. Immutable.
 *
 * @param slots of each master
 */
record SlotMap(Map<Address, BitSet> slots, int rangeCount) {
    record Address(String host, int port) {}

    static SlotMap of(Reply reply) throws IOException {
        Map<Address, BitSet> slots = new LinkedHashMap<>();
        List<Reply> ranges = elements(reply);
        for (Reply range : ranges) {
            List<Reply> parts = elements(range);
            List<Reply> master = elements(parts.get(2));
            Address address = new Address(((Reply.Bulk) master.get(0)).text(), number(master.get(1)));
            slots.computeIfAbsent(address, _ -> new BitSet()).set(number(parts.get(0)), number(parts.get(1)) + 1);
        }
        return new SlotMap(slots, ranges.size());
    }

    private static List<Reply> elements(Reply reply) throws IOException {
        if (reply instanceof Reply.Array array) {
            return array.elements();
        }
        throw new IOException("CLUSTER SLOTS has answered " + reply);
    }

    private static int number(Reply reply) {
        return (int) ((Reply.Int) reply).value();
    }
}
