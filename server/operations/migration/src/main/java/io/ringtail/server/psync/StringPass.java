package io.ringtail.server.psync;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.migration.Answerer;
import io.ringtail.server.psync.StringBlocks.BlockHashes;
import java.io.IOException;
import java.util.List;

/**
 * Reads the value that a large string has at one moment, and sends it. It reads in pages, because a large reply holds
 * up an event loop. Only a string that changes meanwhile is read at once. Confined to the follower's thread.
 */
record StringPass(FollowerRun.Tools tools, Answerer server, Key key) {

    /** Returns false if the key has to be read in another way. */
    boolean run(BlockHashes former, RestoreWriter commands, OtherKeys others) throws IOException {
        byte[] name = key.userKey();
        int pageBytes = tools.setup().stepBytes();
        List<Reply> first =
                server.exchange(List.of(request("PEXPIRETIME", name), request("GETRANGE", name, 0, pageBytes)));
        try (StringBlocks blocks = new StringBlocks(tools.setup())) {
            boolean isLong = first.getLast() instanceof Reply.Bulk(byte[] page) && page.length > pageBytes;
            boolean isRead = isLong
                    ? readPages(name, pageBytes, blocks) || take(ask("GET", name), blocks)
                    : take(first.getLast(), blocks);
            if (!isRead || !(first.getFirst() instanceof Reply.Int(long endMillis))) {
                return false;
            }
            BlockHashes shadow = blocks.send(key, endMillis, former, commands, others);
            tools.leftOut().begin(key);
            // The shadows of many shorter strings would displace those of collections.
            if (shadow.size() > pageBytes / 4) {
                tools.shadows().keepBlocks(key, shadow);
            }
            return true;
        }
    }

    /** Returns false if the reply is no value. A missing key may have an empty one. */
    private static boolean take(Reply whole, StringBlocks blocks) throws IOException {
        if (whole instanceof Reply.Bulk(byte[] value) && value.length > 0) {
            blocks.put(0, value, value.length);
            return true;
        }
        return false;
    }

    /** Returns false if the string has changed. */
    private boolean readPages(byte[] name, int pageBytes, StringBlocks blocks) throws IOException {
        // The state of a large string is its type, expiry and version.
        Reply state = ask("RT.STATE", name, "DUMP");
        long size = state instanceof Reply.Array && ask("STRLEN", name) instanceof Reply.Int(long told) ? told : 0;
        for (long offset = 0; offset < size; offset += pageBytes) {
            if (!(ask("GETRANGE", name, offset, offset + pageBytes - 1) instanceof Reply.Bulk(byte[] page))
                    || page.length != Math.min(pageBytes, size - offset)
                    || !ask("RT.STATE", name, "DUMP").equals(state)) {
                return false;
            }
            blocks.put((int) offset, page, (int) size);
        }
        return size > 0;
    }

    private Reply ask(Object... words) throws IOException {
        return server.exchange(List.of(request(words))).getFirst();
    }
}
