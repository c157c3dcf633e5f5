package io.ringtail.server.psync;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.protocol.DoubleText;
import io.ringtail.server.changes.RangeElement;

/** Changes a set, a hash or a sorted set by the names of its members. Confined to the follower's thread. */
final class MemberEdits extends ElementEdits {

    private final String type;
    private final boolean takesFieldExpiry;

    MemberEdits(byte[] key, String type, boolean takesFieldExpiry) {
        super(key);
        this.type = type;
        this.takesFieldExpiry = takesFieldExpiry;
    }

    @Override
    boolean apply(Hunk hunk) {
        int nameOffset = type.equals("zset") ? 1 + Integer.BYTES : Long.BYTES;
        String removal = type.equals("zset") ? "ZREM" : type.equals("set") ? "SREM" : "HDEL";
        hunk.gone().forEach(element -> gather(removal, element.keyFrom(nameOffset)));
        for (RangeElement element : hunk.added()) {
            byte[] name = element.keyFrom(nameOffset);
            long number = EntryBytes.longAt(element.value(), 0);
            switch (type) {
                case "zset" -> gather("ZADD", DoubleText.of(Double.longBitsToDouble(number)), name);
                case "set" -> gather("SADD", name);
                default -> {
                    gather("HSET", name, element.valueFrom(Long.BYTES));
                    if (number != 0 && takesFieldExpiry) {
                        emit("HPEXPIREAT", key, number, "FIELDS", 1, name);
                    }
                }
            }
        }
        return true;
    }

    @Override
    boolean loses(RangeElement element) {
        return !takesFieldExpiry && type.equals("hash") && EntryBytes.longAt(element.value(), 0) != 0;
    }
}
