package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.dump.BackLength;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.EntryDump;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.migration.ExportTarget.FieldExpiry;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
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

    /** What {@link #write(List, List)} needs the replies to. */
    public static List<List<byte[]>> requests(List<byte[]> keys) {
        List<List<byte[]>> requests = new ArrayList<>();
        for (byte[] key : keys) {
            requests.add(request("PEXPIRETIME", key));
            requests.add(request("DUMP", key));
        }
        return requests;
    }

    /** A key that has met an error is read again by itself. */
    public void write(List<byte[]> keys, List<Reply> replies) throws IOException {
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.get(i);
            if (!(replies.get(2 * i) instanceof Reply.Int end
                    && writeDumped(key, end.value(), replies.get(2 * i + 1)))) {
                writeAlone(key);
            }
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
    byte @Nullable [] forTarget(byte[] key, byte[] dumped) {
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

    void noteFieldEnds(byte[] key) {
        if (target.fieldExpiry() == FieldExpiry.UNREADABLE) {
            omissions.leaveOut(key, "the expiry of its fields, which the target cannot read");
        }
    }

    private void writeAlone(byte[] key) throws IOException {
        long endMillis = Replies.number(server.call("PEXPIRETIME", key));
        String type = Replies.text(server.call("TYPE", key));
        try (PagedValue value = new PagedValue(this, key, endMillis)) {
            if (endMillis == -2 || value.write(type)) {
                return;
            }
        }
        // A value that is too large for the server's memory stays so, and must not end the export.
        Backoff backoff = new Backoff(server.patienceMillis());
        Reply dumped;
        do {
            dumped = server.exchange(List.of(request("DUMP", key))).getFirst();
        } while (ReplyVerdict.of(dumped).mayPass() && backoff.pause());
        if (!writeDumped(key, endMillis, dumped)) {
            omissions.leaveOut(
                    key,
                    "DUMP fails for this " + type
                            + (dumped instanceof Reply.Failure failure ? ": " + failure.text() : ""));
        }
    }
}
