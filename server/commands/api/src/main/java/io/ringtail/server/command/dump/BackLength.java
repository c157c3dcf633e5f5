package io.ringtail.server.command.dump;

import java.util.Arrays;

/**
 * How wide the size behind an entry of a listpack is. Servers disagree at the largest size of each width: 16,383,
 * 2,097,151 and 268,435,455 bytes, which are strings of five bytes less. No version of the format tells the two forms
 * apart. A server loads the form that is not its own, and crashes when a client reads the entry.
 *
 * <p>Ringtail reads both forms. It writes listpacks only for streams. Pure.
 */
public enum BackLength {
    /** Takes the next width one size early: Redis before 8.8, and Valkey before 9.1. */
    WIDE,

    /** Takes as few bytes as it can. */
    NARROW;

    private static final int FIRST_DISPUTED_SIZE = (1 << 14) - 1;

    int width(int entrySize) {
        int greatest = this == WIDE && entrySize >= FIRST_DISPUTED_SIZE ? entrySize + 1 : entrySize;
        return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(greatest), 7);
    }

    /** Whether the two forms differ for what {@code DUMP} has answered here. */
    public static boolean mattersFor(byte[] payload) {
        if (!StreamDump.isStream(payload[0])) {
            return false;
        }
        RdbReader in = RdbReader.ofValue(payload);
        for (long nodes = in.length(); nodes > 0; nodes--) {
            RdbReader ignoredId = in.string();
            PackedElements node = PackedElements.listpack(in.string());
            while (in.size() > FIRST_DISPUTED_SIZE && node.hasNext()) {
                int size = node.nextEncoded().length;
                if (WIDE.width(size) != NARROW.width(size)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** What {@code DUMP} has answered here, in this form. */
    public byte[] applyTo(byte[] payload) {
        return mattersFor(payload) ? rewrite(payload).copy() : payload;
    }

    /** The same for a payload that has just been written. Only a stream is copied. */
    public RdbWriter applyTo(RdbWriter written) {
        if (!StreamDump.isStream(written.array()[0])) {
            return written;
        }
        byte[] payload = written.copy();
        return mattersFor(payload) ? rewrite(payload) : written;
    }

    private RdbWriter rewrite(byte[] payload) {
        RdbReader in = RdbReader.ofValue(payload);
        RdbWriter out = new RdbWriter(payload.length);
        out.type(payload[0]);
        long nodes = in.length();
        for (out.length(nodes); nodes > 0; nodes--) {
            out.string(in.stringCopy());
            ListpackWriter rewritten = new ListpackWriter(this);
            for (PackedElements node = PackedElements.listpack(in.string()); node.hasNext(); ) {
                rewritten.encoded(node.nextEncoded());
            }
            out.string(rewritten.finish());
        }
        out.raw(Arrays.copyOfRange(payload, in.position(), payload.length - DumpPayload.FOOTER_SIZE));
        return out.finish();
    }
}
