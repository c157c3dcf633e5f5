package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.Doubles;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.command.dump.TreeDump;
import io.ringtail.server.remote.Replies;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A collection that is too large for {@code DUMP}, read page by page. Its elements wait in a temporary file, because
 * an RDB file has their count first. Ringtail's cursors answer no element twice. Confined to one thread.
 */
final class PagedValue implements Closeable {
    private static final int PAGE_ELEMENTS = 256;

    private final Answerer server;
    private final byte[] key;
    private final FileChannel elements;
    private int type;
    private long count;
    private boolean hasEnds;

    PagedValue(Answerer server, byte[] key, Path directory) throws IOException {
        this.server = server;
        this.key = key;
        this.elements = Spool.temporaryFile(directory);
    }

    /**
     * Returns false for a type that cannot be read in pages.
     *
     * @param typeWithEnds the type to write for a hash with fields that expire; that of a plain hash drops the expiry
     */
    boolean read(String typeName, int typeWithEnds) throws IOException {
        switch (typeName) {
            case "list" -> readList();
            case "set" -> scan("SSCAN", DumpPayload.SET);
            case "zset" -> scan("ZSCAN", TreeDump.SORTED);
            case "hash" -> {
                hasEnds = false;
                if (typeWithEnds != DumpPayload.HASH) {
                    scan("HSCAN", typeWithEnds);
                }
                if (!hasEnds) {
                    scan("HSCAN", DumpPayload.HASH);
                }
            }
            default -> {
                return typeName.equals("none");
            }
        }
        return true;
    }

    private void readList() throws IOException {
        type = TreeDump.LIST;
        for (long from = 0; from == count; from += PAGE_ELEMENTS) {
            add(Replies.list(Retries.call(server, "LRANGE", key, from, from + PAGE_ELEMENTS - 1)));
        }
    }

    private void scan(String command, int asType) throws IOException {
        type = asType;
        count = 0;
        elements.truncate(0);
        String cursor = "0";
        do {
            Reply page = Retries.call(server, command, key, cursor, "COUNT", PAGE_ELEMENTS);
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
        List<Reply> ends = Retries.askAll(server, questions);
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

    boolean hasEnds() {
        return hasEnds;
    }

    boolean isEmpty() {
        return count == 0;
    }

    int type() {
        return type;
    }

    /** Of what {@link #writeTo} writes. */
    long size() throws IOException {
        return head().size() + elements.size();
    }

    void writeTo(OutputStream out) throws IOException {
        RdbWriter head = head();
        out.write(head.array(), 0, head.size());
        Channels.newInputStream(elements.position(0)).transferTo(out);
    }

    private RdbWriter head() {
        RdbWriter head = new RdbWriter(0);
        if (type == DumpPayload.HASH_WITH_ENDS) {
            // Ends are counted from this time on, beginning with 1.
            head.millis(1);
        }
        head.length(count);
        return head;
    }

    @Override
    public void close() throws IOException {
        elements.close();
    }
}
