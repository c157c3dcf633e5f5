package io.ringtail.server.command.dump;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Rewrites what {@code DUMP} answers here, so that Redis 7.0 reads it. Pure. */
public final class OlderPayloads {
    private OlderPayloads() {}

    /** A stream loses when its consumers were last active. Redis takes the time when they were last seen for it. */
    public static byte[] withoutActiveTimes(byte[] payload) throws IOException {
        RdbInput in = new RdbInput(payload);
        if (in.u8() != StreamDump.WITH_ACTIVE_TIMES) {
            return payload;
        }
        List<Long> cuts = new ArrayList<>();
        ValueExtent.skipStream(StreamDump.WITH_ACTIVE_TIMES, in, cuts::add);
        cuts.add(in.offset());
        RdbWriter out = new RdbWriter(payload.length);
        out.type(StreamDump.WITH_COUNTS);
        int from = 1;
        for (long cut : cuts) {
            out.raw(Arrays.copyOfRange(payload, from, (int) cut));
            from = (int) cut + Long.BYTES;
        }
        return out.finish().copy();
    }

    /** Whether it is a stream that remembers what producers have sent with {@code XADD … IDMP}. */
    public static boolean hasProducers(byte[] payload) throws IOException {
        if (payload[0] != StreamDump.WITH_PRODUCERS && payload[0] != StreamDump.WITH_RELEASED) {
            return false;
        }
        RdbInput in = new RdbInput(payload);
        return ValueExtent.skipStream(in.u8(), in, _ -> {});
    }

    /** Whether it is a hash with fields that expire. */
    public static boolean hasFieldEnds(byte[] payload) {
        return payload[0] == DumpPayload.HASH_WITH_ENDS
                || payload[0] == DumpPayload.HASH_LISTPACK_WITH_ENDS
                || payload[0] == DumpPayload.HASH_OF_VALKEY;
    }
}
