package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.dump.BackLength;
import io.ringtail.server.command.dump.Crc64;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.EntryDump;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.migration.ExportTarget.FieldExpiry;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes all keys and function libraries of a server or cluster to an RDB file, of the oldest version that can hold
 * them. The file gets its name only when it is whole. Confined to one thread.
 */
public final class Export {
    private static final String FOR_REDIS_7_0 = "REDIS0010";
    private static final String FOR_REDIS_7_4 = "REDIS0012";
    private static final String FOR_REDIS_8_8 = "REDIS0014";
    private static final String FOR_VALKEY_9 = "VALKEY080";
    private static final int PAGE_KEYS = 1000;
    private static final int BUFFER_BYTES = 256 << 10;

    private final RemoteServer server;
    private final ExportTarget target;
    private final Progress progress;
    private final Path directory;
    private final OutputStream out;
    private int database;
    private int writtenDatabase = -1;
    private boolean hasFieldEnds;
    private boolean needsRedis88;
    private final Set<String> typesOfModules = new HashSet<>();

    private Export(RemoteServer server, ExportTarget target, Progress progress, Path directory, FileChannel file) {
        this.server = server;
        this.target = target;
        this.progress = progress;
        this.directory = directory;
        this.out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
    }

    public static void run(RemoteServer server, Path file, ExportTarget target, Progress progress)
            throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new IOException(file + " is not a regular file");
        }
        if (!Files.isWritable(directory)) {
            throw new IOException("cannot write to the directory " + directory + ": "
                    + (Files.exists(directory) ? "permission denied" : "no such file or directory"));
        }
        Path temporary = Files.createTempFile(directory, "export-", ".tmp");
        temporary.toFile().deleteOnExit();
        try (FileChannel channel = FileChannel.open(temporary, READ, WRITE)) {
            Export export = new Export(server, target, progress, directory, channel);
            export.writeAll();
            export.seal(channel);
            Files.move(temporary, file, ATOMIC_MOVE);
        } catch (CommandException e) {
            throw new IOException(server.endpoint() + " answers with a damaged value: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void writeAll() throws IOException {
        if (listsOwnSlotsOnly()) {
            throw new IOException(server.endpoint() + " lists only the keys of its own slots: use the node's port,"
                    + " not its cluster-client-port");
        }
        out.write(FOR_REDIS_7_0.getBytes(US_ASCII));
        byte[] libraries = Replies.bytes(Retries.call(server, "FUNCTION", "DUMP"));
        out.write(libraries, 0, libraries.length - DumpPayload.FOOTER_SIZE);
        for (; Destination.select(server, database); database++) {
            String cursor = "0";
            do {
                Reply page = Retries.call(server, "SCAN", cursor, "COUNT", PAGE_KEYS);
                cursor = Replies.text(Replies.element(page, 0));
                writeKeys(Replies.list(Replies.element(page, 1)));
                progress.maybeTell(() -> "database " + database);
            } while (!cursor.equals("0"));
            for (byte[] index : IndexImport.names(server, progress)) {
                progress.leaveOut(IndexImport.label(database, index), "a file has only its keys");
            }
        }
        out.write(RdbFile.END_OF_FILE);
        out.flush();
    }

    /** Version 0.2.0 also calls its plain port a cluster's, if the node has no cluster-client-port. */
    private boolean listsOwnSlotsOnly() throws IOException {
        List<String> info = Replies.text(Retries.call(server, "INFO", "server")).lines().toList();
        if (!info.contains("redis_mode:cluster")) {
            return false;
        }
        Reply answer = Retries.ask(server, request("CONFIG", "GET", "port", "tls-port", "cluster-client-port"));
        List<Reply> settings = answer instanceof Reply.Array array ? array.elements() : List.of();
        for (int i = 0; i + 1 < settings.size(); i += 2) {
            String value = Replies.text(settings.get(i + 1));
            boolean isOfClusterClients = Replies.text(settings.get(i)).equals("cluster-client-port");
            if (isOfClusterClients ? value.equals("off") : info.contains("tcp_port:" + value)) {
                return false;
            }
        }
        return true;
    }

    /** A key that meets an error is tried again by itself, when the replies for all others have been read. */
    private void writeKeys(List<Reply> keys) throws IOException {
        for (Reply key : keys) {
            server.send(request("PEXPIRETIME", Replies.bytes(key)));
            server.send(request("DUMP", Replies.bytes(key)));
        }
        List<byte[]> undumped = new ArrayList<>();
        for (Reply key : keys) {
            Reply end = server.receive();
            Reply dumped = server.receive();
            if (!(end instanceof Reply.Int millis && writeDumped(Replies.bytes(key), millis.value(), dumped))) {
                undumped.add(Replies.bytes(key));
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
        if (!(dumped instanceof Reply.Bulk bulk) || bulk.bytes().length <= DumpPayload.FOOTER_SIZE
                || (OlderPayloads.hasFieldEnds(bulk.bytes()) && target.fieldExpiry() != FieldExpiry.OF_REDIS)) {
            return false;
        }
        if (!ModuleId.ofPayload(bulk.bytes()).map(id -> takes(key, id)).orElse(true)) {
            return true;
        }
        byte[] payload = readableByTarget(key, bulk.bytes());
        BackLength backLength = target.backLength();
        if (backLength != null) {
            payload = backLength.applyTo(payload);
        } else if (BackLength.mattersFor(payload)) {
            progress.leaveOut(key, database, "servers disagree on how to write a value of this stream, and crash on the"
                    + " form of the others: name yours, as in --target redis-7.4, redis-8.8, valkey-9.1 or ringtail");
            return true;
        }
        writeHead(key, endMillis, payload[0]);
        out.write(payload, 1, payload.length - 1 - DumpPayload.FOOTER_SIZE);
        return true;
    }

    /** Whether the value of a module goes into the file. If not, the key is reported as left out. */
    private boolean takes(byte[] key, ModuleId id) {
        if (target.isRingtail()) {
            return true;
        }
        if (EntryDump.isOwn(id)) {
            String type = ModuleTypes.readerOf(id).map(known -> known.type().title()).orElse(id.name());
            progress.leaveOut(key, database, "only Ringtail reads its form of a " + type + "; see --target ringtail");
            return false;
        }
        if (typesOfModules.add(id.name())) {
            progress.say("the file has values of the type " + id.name() + ", so its server needs the module for them");
        }
        return true;
    }

    private byte[] readableByTarget(byte[] key, byte[] payload) {
        if (OlderPayloads.needsRedis88(payload)) {
            if (target.hasStreamsOfRedis88()) {
                needsRedis88 = true;
                return payload;
            }
            progress.simplifyStream(key, database);
        }
        return OlderPayloads.forRedis70(payload);
    }

    private void writeAlone(byte[] key) throws IOException {
        long endMillis = Replies.number(Retries.call(server, "PEXPIRETIME", key));
        String type = Replies.text(Retries.call(server, "TYPE", key));
        if (endMillis == -2 || writeInPages(key, endMillis, type)) {
            return;
        }
        // A value that is too large for the server's memory stays so, and must not end the export.
        Reply dumped = server.ask("DUMP", key);
        for (Backoff backoff = new Backoff(server.endpoint()); ReplyVerdict.of(dumped).mayPass() && backoff.pause(); ) {
            dumped = server.ask("DUMP", key);
        }
        if (!writeDumped(key, endMillis, dumped)) {
            progress.leaveOut(key, database, "DUMP fails for this " + type
                    + (dumped instanceof Reply.Failure failure ? ": " + failure.text() : ""));
        }
    }

    /** Returns false for a type that cannot be read in pages. */
    private boolean writeInPages(byte[] key, long endMillis, String type) throws IOException {
        int typeWithEnds = switch (target.fieldExpiry()) {
            case OF_REDIS, UNREADABLE -> DumpPayload.HASH_WITH_ENDS;
            case OF_VALKEY -> DumpPayload.HASH_OF_VALKEY;
            case DROPPED -> DumpPayload.HASH;
        };
        try (PagedValue value = new PagedValue(server, key, directory)) {
            boolean isRead = value.read(type, typeWithEnds);
            if (value.hasEnds() && target.fieldExpiry() == FieldExpiry.UNREADABLE) {
                progress.leaveOut(key, database, "the expiry of its fields, which the target cannot read");
                isRead = value.read(type, DumpPayload.HASH);
            }
            if (!value.isEmpty()) {
                writeHead(key, endMillis, value.type());
                value.writeTo(out);
            }
            return isRead;
        }
    }

    private void writeHead(byte[] key, long endMillis, int type) throws IOException {
        RdbWriter head = new RdbWriter(key.length);
        if (writtenDatabase != database) {
            writtenDatabase = database;
            head.type(RdbFile.DATABASE);
            head.length(database);
        }
        if (endMillis >= 0) {
            head.type(RdbFile.END_MILLIS);
            head.millis(endMillis);
        }
        head.type(type);
        head.string(key);
        out.write(head.array(), 0, head.size());
        hasFieldEnds |= type == DumpPayload.HASH_WITH_ENDS || type == DumpPayload.HASH_OF_VALKEY;
        progress.keys++;
    }

    /** The version is known only now, and the checksum covers it. */
    private void seal(FileChannel file) throws IOException {
        if (needsRedis88) {
            Channels.newOutputStream(file.position(0)).write(FOR_REDIS_8_8.getBytes(US_ASCII));
        } else if (hasFieldEnds) {
            boolean isForValkey = target.fieldExpiry() == FieldExpiry.OF_VALKEY;
            progress.say("fields of hashes expire, so the file needs " + (isForValkey ? "Valkey 9" : "Redis 7.4")
                    + "; see --target and --drop-field-expiry");
            String magic = isForValkey ? FOR_VALKEY_9 : FOR_REDIS_7_4;
            Channels.newOutputStream(file.position(0)).write(magic.getBytes(US_ASCII));
        }
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long checksum = 0;
        for (file.position(0); file.read(buffer.clear()) >= 0; ) {
            checksum = Crc64.update(checksum, buffer.array(), 0, buffer.position());
        }
        out.write(buffer.putLong(checksum).array(), 0, Long.BYTES);
        out.flush();
        file.force(true);
    }
}
