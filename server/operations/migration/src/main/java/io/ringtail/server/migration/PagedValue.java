package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.Doubles;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.command.dump.StreamPages;
import io.ringtail.server.command.dump.TreeDump;
import io.ringtail.server.migration.ExportTarget.FieldExpiry;
import io.ringtail.server.remote.Replies;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A collection that is too large for {@code DUMP}, read page by page. Its elements wait in a temporary file, because
 * an RDB file has their count first. Ringtail's cursors answer no element twice. Confined to one thread.
 */
final class PagedValue implements Closeable {
    private static final int PAGE_ELEMENTS = 256;

    private final KeyExport export;
    private final Answerer server;
    private final byte[] key;
    private final long endMillis;
    private final FileChannel elements;
    private int type;
    private long count;
    private boolean hasEnds;

    PagedValue(KeyExport export, byte[] key, long endMillis) throws IOException {
        this.export = export;
        this.server = export.server();
        this.key = key;
        this.endMillis = endMillis;
        this.elements = Spool.temporaryFile(export.directory());
    }

    /** Gives the value to the sink. Returns false if it cannot be read in pages. */
    boolean write(String typeName) throws IOException {
        switch (typeName) {
            case "list" -> readList();
            case "set" -> scan("SSCAN", DumpPayload.SET);
            case "zset" -> scan("ZSCAN", TreeDump.SORTED);
            case "hash" -> readHash(export.target().fieldExpiry());
            default -> {
                return typeName.equals("stream") ? writeStream() : typeName.equals("none");
            }
        }
        if (count > 0) {
            finish();
        }
        return true;
    }

    private void readHash(FieldExpiry form) throws IOException {
        if (form != FieldExpiry.DROPPED) {
            scan("HSCAN", form == FieldExpiry.OF_VALKEY ? DumpPayload.HASH_OF_VALKEY : DumpPayload.HASH_WITH_ENDS);
        }
        if (hasEnds) {
            export.noteFieldEnds(key);
        }
        if (!hasEnds || form == FieldExpiry.UNREADABLE) {
            scan("HSCAN", DumpPayload.HASH);
        }
    }

    /** Returns false if the server is too old for pages, or if the stream has been deleted meanwhile. */
    private boolean writeStream() throws IOException {
        StreamPages pages = new StreamPages();
        byte[] cursor = {};
        do {
            if (!(server.ask("RT.STREAMPAGE", key, cursor) instanceof Reply.Array page)) {
                return false;
            }
            if (!(export.forTarget(key, Replies.bytes(Replies.element(page, 1))) instanceof byte[] payload)) {
                return true;
            }
            count += pages.add(payload, Channels.newOutputStream(elements));
            type = payload[0];
            cursor = Replies.bytes(Replies.element(page, 0));
        } while (cursor.length > 0);
        Channels.newOutputStream(elements).write(pages.tail());
        finish();
        return true;
    }

    private void readList() throws IOException {
        type = TreeDump.LIST;
        for (long from = 0; from == count; from += PAGE_ELEMENTS) {
            add(Replies.list(server.call("LRANGE", key, from, from + PAGE_ELEMENTS - 1)));
        }
    }

    private void scan(String command, int asType) throws IOException {
        type = asType;
        count = 0;
        elements.truncate(0);
        String cursor = "0";
        do {
            Reply page = server.call(command, key, cursor, "COUNT", PAGE_ELEMENTS);
            cursor = Replies.text(Replies.element(page, 0));
            add(Replies.list(Replies.element(page, 1)));
        } while (!cursor.equals("0"));
    }

    private void add(List<Reply> page) throws IOException {
        int step = type == TreeDump.LIST || type == DumpPayload.SET ? 1 : 2;
        boolean writesEnds = type == DumpPayload.HASH_WITH_ENDS || type == DumpPayload.HASH_OF_VALKEY;
        List<List<byte[]>> questions = new ArrayList<>();
        for (int i = 0; writesEnds && i < page.size(); i += step) {
            questions.add(request("HPEXPIRETIME", key, "FIELDS", 1, Replies.bytes(page.get(i))));
        }
        List<Reply> ends = server.askAll(questions);
        RdbWriter out = new RdbWriter(0);
        for (int i = 0; i + step <= page.size(); i += step) {
            long end = writesEnds ? Replies.number(Replies.element(ends.get(i / step), 0)) : -1;
            if (end == -2) {
                continue;
            }
            hasEnds |= end > 0;
            if (type == DumpPayload.HASH_WITH_ENDS) {
                out.length(Math.max(0, end));
            }
            out.string(Replies.bytes(page.get(i)));
            byte[] last = Replies.bytes(page.get(i + step - 1));
            if (type == TreeDump.SORTED) {
                out.millis(Double.doubleToLongBits(Doubles.parse(last, 0, last.length)));
            } else if (step == 2) {
                out.string(last);
            }
            if (type == DumpPayload.HASH_OF_VALKEY) {
                out.millis(end);
            }
            count++;
        }
        Channels.newOutputStream(elements).write(out.array(), 0, out.size());
    }

    private void finish() throws IOException {
        RdbWriter head = new RdbWriter(0);
        if (type == DumpPayload.HASH_WITH_ENDS) {
            // Ends are counted from this time on, beginning with 1.
            head.millis(1);
        }
        head.length(count);
        export.sink().value(key, endMillis, type, head.size() + elements.size(), out -> {
            out.write(head.array(), 0, head.size());
            Channels.newInputStream(elements.position(0)).transferTo(out);
        });
    }

    @Override
    public void close() throws IOException {
        elements.close();
    }
}
