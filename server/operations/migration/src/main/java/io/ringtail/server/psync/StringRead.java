package io.ringtail.server.psync;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.migration.Answerer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads the value that a string has at one moment. It reads in pages, because a large reply holds up an event loop.
 * Only a string that changes meanwhile is read at once. Confined to the follower's thread.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StringRead(Answerer server, byte[] key, int pageBytes) {

    /** Returns the replies of {@code PEXPIRETIME} and {@code GET}. A missing key may have an empty value. */
    List<Reply> run() throws IOException {
        List<Reply> first =
                server.exchange(List.of(request("PEXPIRETIME", key), request("GETRANGE", key, 0, pageBytes)));
        return first.getLast() instanceof Reply.Bulk(byte[] page) && page.length > pageBytes
                ? List.of(first.getFirst(), readPages() instanceof Reply.Bulk value ? value : ask("GET", key))
                : first;
    }

    /** Returns nil if the string has changed. */
    private Reply readPages() throws IOException {
        // The state of a large string is its type, expiry and version.
        Reply state = ask("RT.STATE", key, "DUMP");
        if (state instanceof Reply.Array && ask("STRLEN", key) instanceof Reply.Int(long size)) {
            ByteBuffer value = ByteBuffer.allocate((int) size);
            while (ask("GETRANGE", key, value.position(), value.position() + pageBytes - 1L)
                            instanceof Reply.Bulk(byte[] page)
                    && page.length == Math.min(pageBytes, value.remaining())
                    && ask("RT.STATE", key, "DUMP").equals(state)) {
                if (!value.put(page).hasRemaining()) {
                    return new Reply.Bulk(value.array());
                }
            }
        }
        return new Reply.Nil();
    }

    private Reply ask(Object... words) throws IOException {
        return server.exchange(List.of(request(words))).getFirst();
    }
}
