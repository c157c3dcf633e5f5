package io.ringtail.server.command.dump;

import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import java.io.IOException;
import java.io.OutputStream;

/** Dumps a stream page by page, and joins such pages to one value of an RDB file. Confined to one thread. */
public final class StreamPages {

    private static final int PAGE_BYTES = 256 << 10;

    private long length;
    private StreamId firstId = StreamId.ZERO;
    private byte[] tail = {};

    /** Entries of one id stay in one page. */
    public static long endOfPage(OpenStream stream, long first) {
        long end = first;
        for (long bytes = 0; end < stream.size() && bytes < PAGE_BYTES; end++) {
            bytes += stream.entries().seek(end).entrySize();
        }
        return end == first ? end : stream.countThrough(stream.idAt(end - 1));
    }

    /** A payload with the entries {@code [from, to)}. */
    public static byte[] dump(OpenStream stream, long from, long to) {
        RdbWriter out = new RdbWriter(0);
        StreamDump.write(stream, from, to, out);
        return out.finish().copy();
    }

    /** Writes the nodes of the next page, and returns their count. The {@link #tail} follows the last node. */
    public long add(byte[] payload, OutputStream nodes) throws IOException {
        RdbReader in = RdbReader.ofValue(payload);
        long count = in.length();
        int start = in.position();
        for (long i = 0; i < count; i++) {
            StreamId id = StreamId.read(in.stringCopy(), 0);
            firstId = length == 0 && i == 0 ? id : firstId;
            RdbReader ignored = in.string();
        }
        nodes.write(payload, start, in.position() - start);
        length += in.length();
        RdbWriter out = new RdbWriter(0);
        out.length(length);
        StreamDump.writeId(StreamDump.readId(in), out);
        StreamId ignoredFirst = StreamDump.readId(in);
        StreamDump.writeId(firstId, out);
        StreamDump.writeId(StreamDump.readId(in), out);
        out.length(Math.max(length, in.length()));
        out.raw(in.raw(payload.length - DumpPayload.FOOTER_SIZE - in.position()));
        tail = out.copy();
        return count;
    }

    public byte[] tail() {
        return tail;
    }
}
