package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.dump.BackLength;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.EntryDump;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.command.dump.StreamPages;
import io.ringtail.server.migration.ExportTarget.FieldExpiry;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of one database, and puts their values into the form that a target reads. Confined to one thread.
 *
 * @param directory for temporary files
 */
public record KeyExport(Answerer server, ExportTarget target, Path directory, Sink sink, Omissions omissions) {
    /** The bytes of a value in an RDB file, behind its type and its key. */
    public interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Takes the values. A key that is gone, or wholly left out, has none. */
    public interface Sink {
        /** @param endMillis negative for never */
        void value(byte[] key, long endMillis, int type, long size, Body body) throws IOException;
    }

    /** Hears what the target does not get. */
    public interface Omissions {
        void leaveOut(byte[] key, String reason);

        /** The stream comes without the state of {@code IDMP} and {@code XNACK}. */
        void simplifyStream(byte[] key);

        /** Whether a value of one of Redis' modules is to be written. */
        boolean takes(byte[] key, ModuleId id);
    }

    /** A key that meets an error is tried again by itself, when the replies for all others have been read. */
    public void write(List<byte[]> keys) throws IOException {
        List<List<byte[]>> requests = new ArrayList<>();
        for (byte[] key : keys) {
            requests.add(request("PEXPIRETIME", key));
            requests.add(request("DUMP", key));
        }
        Iterator<Reply> replies = server.exchange(requests).iterator();
        List<byte[]> undumped = new ArrayList<>();
        for (byte[] key : keys) {
            Reply end = replies.next();
            Reply dumped = replies.next();
            if (!(end instanceof Reply.Int millis && writeDumped(key, millis.value(), dumped))) {
                undumped.add(key);
            }
        }
        for (byte[] key : undumped) {
            writeAlone(key);
        }
    }

    /** Returns false if the value has to be read in another way. */
    private boolean writeDumped(byte[] key, long endMillis, Reply dumped) throws IOException {
        if (endMillis == -2 || dumped instanceof Reply.Nil) {
            return true;
        }
        if (!(dumped instanceof Reply.Bulk bulk) || bulk.bytes().length <= DumpPayload.FOOTER_SIZE) {
            return false;
        }
        write(key, endMillis, bulk.bytes());
        return true;
    }

    /** For a key that has been read already. */
    public void write(byte[] key, long endMillis, byte[] dumped) throws IOException {
        if (!ModuleId.ofPayload(dumped).map(id -> takes(key, id)).orElse(true)) {
            return;
        }
        if (forTarget(key, dumped) instanceof byte[] payload) {
            int size = payload.length - 1 - DumpPayload.FOOTER_SIZE;
            sink.value(key, endMillis, payload[0], size, out -> out.write(payload, 1, size));
        }
    }

    /** Null if the key is left out. */
    private byte @Nullable [] forTarget(byte[] key, byte[] dumped) {
        byte[] readable = readableByTarget(key, dumped);
        BackLength backLength = target.backLength();
        if (backLength == null && BackLength.mattersFor(readable)) {
            omissions.leaveOut(
                    key,
                    "servers disagree on how to write a value of this stream, and crash on the form of"
                            + " the others: name yours, as in --target redis-7.4, redis-8.8, valkey-9.1 or ringtail");
            return null;
        }
        return backLength == null ? readable : backLength.applyTo(readable);
    }

    /** Whether the value of a module is written. If not, the key is reported as left out. */
    private boolean takes(byte[] key, ModuleId id) {
        if (target.isRingtail()) {
            return true;
        }
        if (EntryDump.isOwn(id)) {
            String type =
                    ModuleTypes.readerOf(id).map(known -> known.type().title()).orElse(id.name());
            omissions.leaveOut(key, "only Ringtail reads its form of a " + type + "; see --target ringtail");
            return false;
        }
        return omissions.takes(key, id);
    }

    private byte[] readableByTarget(byte[] key, byte[] payload) {
        if (OlderPayloads.hasFieldEnds(payload) && target.fieldExpiry() != FieldExpiry.OF_REDIS) {
            noteFieldEnds(key);
            return OlderPayloads.asHash(payload, target.fieldExpiry() == FieldExpiry.OF_VALKEY);
        }
        if (OlderPayloads.needsRedis88(payload)) {
            if (target.hasStreamsOfRedis88()) {
                return payload;
            }
            omissions.simplifyStream(key);
        } else if (target.hasActiveTimes()) {
            return payload;
        }
        return OlderPayloads.forRedis70(payload);
    }

    private void noteFieldEnds(byte[] key) {
        if (target.fieldExpiry() == FieldExpiry.UNREADABLE) {
            omissions.leaveOut(key, "the expiry of its fields, which the target cannot read");
        }
    }

    private void writeAlone(byte[] key) throws IOException {
        long endMillis = Replies.number(Retries.call(server, "PEXPIRETIME", key));
        String type = Replies.text(Retries.call(server, "TYPE", key));
        if (endMillis == -2 || writeInPages(key, endMillis, type)) {
            return;
        }
        // A value that is too large for the server's memory stays so, and must not end the export.
        List<List<byte[]>> dump = List.of(request("DUMP", key));
        Reply dumped = server.exchange(dump).getFirst();
        for (Backoff backoff = new Backoff(server.patienceMillis());
                ReplyVerdict.of(dumped).mayPass() && backoff.pause(); ) {
            dumped = server.exchange(dump).getFirst();
        }
        if (!writeDumped(key, endMillis, dumped)) {
            omissions.leaveOut(
                    key,
                    "DUMP fails for this " + type
                            + (dumped instanceof Reply.Failure failure ? ": " + failure.text() : ""));
        }
    }

    /** Returns false for a type that cannot be read in pages. */
    private boolean writeInPages(byte[] key, long endMillis, String type) throws IOException {
        if (type.equals("stream")) {
            return writeStream(key, endMillis);
        }
        int typeWithEnds = switch (target.fieldExpiry()) {
            case OF_REDIS, UNREADABLE -> DumpPayload.HASH_WITH_ENDS;
            case OF_VALKEY -> DumpPayload.HASH_OF_VALKEY;
            case DROPPED -> DumpPayload.HASH;
        };
        try (PagedValue value = new PagedValue(server, key, directory)) {
            boolean isRead = value.read(type, typeWithEnds);
            if (value.hasEnds() && target.fieldExpiry() == FieldExpiry.UNREADABLE) {
                noteFieldEnds(key);
                isRead = value.read(type, DumpPayload.HASH);
            }
            if (!value.isEmpty()) {
                sink.value(key, endMillis, value.type(), value.size(), value::writeTo);
            }
            return isRead;
        }
    }

    /** Returns false if the server is too old for pages, or if the stream has been deleted meanwhile. */
    private boolean writeStream(byte[] key, long endMillis) throws IOException {
        try (FileChannel nodes = Spool.temporaryFile(directory)) {
            StreamPages pages = new StreamPages();
            byte[] cursor = {};
            int type;
            do {
                Reply page = Retries.askAll(server, List.of(request("RT.STREAMPAGE", key, cursor)))
                        .getFirst();
                if (!(page instanceof Reply.Array)) {
                    return false;
                }
                byte[] payload = forTarget(key, Replies.bytes(Replies.element(page, 1)));
                if (payload == null) {
                    return true;
                }
                pages.add(payload, Channels.newOutputStream(nodes));
                type = payload[0];
                cursor = Replies.bytes(Replies.element(page, 0));
            } while (cursor.length > 0);
            sink.value(key, endMillis, type, nodes.size() + pages.head().length + pages.tail().length, out -> {
                out.write(pages.head());
                Channels.newInputStream(nodes.position(0)).transferTo(out);
                out.write(pages.tail());
            });
            return true;
        }
    }
}
