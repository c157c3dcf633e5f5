package io.ringtail.server.command.dump;

import io.ringtail.server.command.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/** Redis' serialization of function libraries: { F5 · string } … · footer, as {@link RdbWriter} has them. Pure. */
public final class FunctionPayload {
    private static final int LIBRARY = 0xF5;
    private static final int FOOTER_SIZE = 10;

    private FunctionPayload() {}

    public static RdbWriter of(List<byte[]> codes) {
        RdbWriter out = new RdbWriter(0);
        for (byte[] code : codes) {
            out.type(LIBRARY);
            out.string(code, 0, code.length);
        }
        return out.finish();
    }

    /** @param sizeCheck is given the size of each library before that is expanded, and throws if it is too much */
    public static List<byte[]> parse(byte[] payload, LongConsumer sizeCheck) {
        int end = payload.length - FOOTER_SIZE;
        ByteBuffer bytes = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        if (end < 0
                || bytes.getChar(end) > DumpPayload.MAX_VERSION
                || bytes.getLong(end + 2) != Crc64.of(payload, 0, end + 2)) {
            throw new CommandException("ERR payload version or checksum are wrong");
        }
        List<byte[]> codes = new ArrayList<>();
        for (int at = 0; at < end; ) {
            if ((payload[at] & 0xFF) != LIBRARY) {
                throw new CommandException("ERR given type is not a function");
            }
            RdbReader in = new RdbReader(payload, at + 1, end, sizeCheck).string();
            codes.add(Arrays.copyOfRange(in.array(), in.offset(), in.offset() + in.size()));
            at = in.position();
        }
        return codes;
    }
}
