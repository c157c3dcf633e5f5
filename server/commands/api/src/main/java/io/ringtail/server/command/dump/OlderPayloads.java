package io.ringtail.server.command.dump;

import io.ringtail.engine.record.ElementChanges;
import io.ringtail.server.collection.StreamId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Rewrites what {@code DUMP} answers here, so that Redis 7.0 reads it. Pure. */
public final class OlderPayloads {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Reader(byte[] name, long seenMillis, List<byte[]> ids) {}

    private OlderPayloads() {}

    /** Whether it is a stream that has the state of {@code XADD … IDMP} or of {@code XNACK}. */
    public static boolean needsRedis88(byte[] payload) {
        return needsRedis88(payload[0]);
    }

    public static boolean needsRedis72(int type) {
        return type == StreamDump.WITH_ACTIVE_TIMES;
    }

    public static boolean needsRedis88(int type) {
        return type == StreamDump.WITH_RELEASED;
    }

    /**
     * A stream loses its producers, and when its consumers were last active: Redis takes the time when they were last
     * seen for it. Released entries go to the consumer with the empty name.
     */
    public static byte[] forRedis70(byte[] payload) {
        if (payload[0] != StreamDump.WITH_ACTIVE_TIMES && !needsRedis88(payload)) {
            return payload;
        }
        RdbReader in = RdbReader.ofValue(payload);
        RdbWriter out = new RdbWriter(payload.length);
        out.type(StreamDump.WITH_COUNTS);
        for (long nodes = in.length(); nodes > 0; nodes--) {
            RdbReader ignored = in.string().string();
        }
        skipLengths(in, 8);
        long groups = in.length();
        out.raw(Arrays.copyOfRange(payload, 1, in.position()));
        for (; groups > 0; groups--) {
            int start = in.position();
            skipLengths(in.string(), 3);
            for (long pending = in.length(); pending > 0; pending--) {
                byte[] ignoredIdAndTime = in.raw(StreamId.SIZE + Long.BYTES);
                skipLengths(in, 1);
            }
            out.raw(Arrays.copyOfRange(payload, start, in.position()));
            rewriteConsumers(in, needsRedis88(payload), out);
        }
        return out.finish().copy();
    }

    private static void skipLengths(RdbReader in, int count) {
        for (int i = 0; i < count; i++) {
            long ignored = in.unsigned();
        }
    }

    private static void rewriteConsumers(RdbReader in, boolean hasReleased, RdbWriter out) {
        List<Reader> consumers = new ArrayList<>();
        for (long left = in.length(); left > 0; left--) {
            byte[] name = in.stringCopy();
            long seenMillis = in.millis();
            long ignoredActiveMillis = in.millis();
            consumers.add(new Reader(name, seenMillis, readIds(in)));
        }
        List<byte[]> released = hasReleased ? readIds(in) : List.of();
        if (!released.isEmpty()) {
            // Consumers are in the order of their names.
            if (consumers.isEmpty() || consumers.getFirst().name.length > 0) {
                consumers.addFirst(new Reader(new byte[0], 0, new ArrayList<>()));
            }
            consumers.getFirst().ids.addAll(released);
        }
        out.length(consumers.size());
        for (Reader consumer : consumers) {
            out.string(consumer.name);
            out.millis(consumer.seenMillis);
            out.length(consumer.ids.size());
            consumer.ids.forEach(out::raw);
        }
    }

    private static List<byte[]> readIds(RdbReader in) {
        List<byte[]> ids = new ArrayList<>();
        for (long left = in.length(); left > 0; left--) {
            ids.add(in.raw(StreamId.SIZE));
        }
        return ids;
    }

    /** A hash with fields that expire, in the form of Valkey 9 or else without those expiries. */
    public static byte[] asHash(byte[] payload, boolean isForValkey) {
        ElementChanges fields =
                Objects.requireNonNull(DumpPayload.parse(payload, 0, payload.length, _ -> {}).elements());
        RdbWriter out = new RdbWriter(payload.length);
        out.type(isForValkey ? DumpPayload.HASH_OF_VALKEY : DumpPayload.HASH);
        out.length(fields.count());
        for (int i = 0; i < fields.count(); i++) {
            out.string(fields.name(i));
            out.string(fields.value(i));
            if (isForValkey) {
                out.millis(fields.endMillis(i) == 0 ? -1 : fields.endMillis(i));
            }
        }
        return out.finish().copy();
    }

    /** Whether it is a hash with fields that expire. */
    public static boolean hasFieldEnds(byte[] payload) {
        return payload[0] == DumpPayload.HASH_WITH_ENDS
                || payload[0] == DumpPayload.HASH_LISTPACK_WITH_ENDS
                || payload[0] == DumpPayload.HASH_OF_VALKEY;
    }
}
