package io.ringtail.bench.mixes;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Counts the error replies to all clients of a load, and keeps the text of the first. Confined to one thread. */
final class ErrorTally {
    private long count;
    private String first = "";

    /** Counts the error whose text lies in {@code in} from {@code start} to {@code end}, exclusive. */
    void add(ByteBuffer in, int start, int end) {
        if (count++ == 0) {
            first = StandardCharsets.UTF_8.decode(in.slice(start, end - start)).toString();
        }
    }

    long count() {
        return count;
    }

    String summary() {
        return count + " error replies, the first: " + first;
    }

    void requireNone(String server) throws IOException {
        if (count > 0) {
            throw new IOException(server + " gave " + summary());
        }
    }
}
