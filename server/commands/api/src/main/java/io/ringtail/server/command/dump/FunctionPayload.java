package io.ringtail.server.command.dump;

import io.ringtail.server.command.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Redis' serialization of function libraries: { F5 · string } … · footer, as {@link RdbWriter} has them. Pure. */
public final class FunctionPayload {
    private FunctionPayload() {}

    public static RdbWriter of(List<byte[]> codes) {
        RdbWriter out = new RdbWriter(0);
        for (byte[] code : codes) {
            out.type(RdbFile.LIBRARY);
            out.string(code, 0, code.length);
        }
        return out.finish();
    }

    /** @param sizeCheck is given the size of each library before that is expanded, and throws if it is too much */
    public static List<byte[]> parse(byte[] payload, LongConsumer sizeCheck) {
        if (!DumpPayload.hasSoundFooter(payload, 0, payload.length)) {
            throw new CommandException("ERR payload version or checksum are wrong");
        }
        List<byte[]> codes = new ArrayList<>();
        RdbReader in = new RdbReader(payload, 0, payload.length - DumpPayload.FOOTER_SIZE, sizeCheck);
        while (in.remaining() > 0) {
            if (in.u8() != RdbFile.LIBRARY) {
                throw new CommandException("ERR given type is not a function");
            }
            codes.add(in.stringCopy());
        }
        return codes;
    }
}
