package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.dump.Crc64;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.dump.RdbWriter;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes all keys and function libraries of a server or cluster to an RDB file, of the oldest version that can hold
 * them. The file gets its name only when it is whole. Confined to one thread.
 */
public final class Export {
    private static final String FOR_REDIS_7_0 = "REDIS0010";
    private static final String FOR_REDIS_7_4 = "REDIS0012";
    private static final int PAGE_KEYS = 1000;
    private static final int BUFFER_BYTES = 256 << 10;

    private final RemoteServer server;
    private final boolean keepsFieldEnds;
    private final Progress progress;
    private final Path directory;
    private final OutputStream out;
    private int database;
    private int writtenDatabase = -1;
    private boolean hasFieldEnds;

    private Export(RemoteServer server, boolean keepsFieldEnds, Progress progress, Path directory, FileChannel file) {
        this.server = server;
        this.keepsFieldEnds = keepsFieldEnds;
        this.progress = progress;
        this.directory = directory;
        this.out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
    }

    public static void run(RemoteServer server, Path file, boolean keepsFieldEnds, Progress progress)
            throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new IOException(file + " is not a regular file");
        }
        if (!Files.isWritable(directory)) {
            throw new IOException("cannot write to the directory " + directory);
        }
        Path temporary = Files.createTempFile(directory, "export-", ".tmp");
        temporary.toFile().deleteOnExit();
        try (FileChannel channel = FileChannel.open(temporary, READ, WRITE)) {
            Export export = new Export(server, keepsFieldEnds, progress, directory, channel);
            export.writeAll();
            export.seal(channel);
            Files.move(temporary, file, ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void writeAll() throws IOException {
        if (Replies.text(server.call("INFO", "server")).contains("redis_mode:cluster")) {
            throw new IOException(server.endpoint() + " lists only the keys of its own slots: use the node's port,"
                    + " not its cluster-client-port");
        }
        out.write(FOR_REDIS_7_0.getBytes(US_ASCII));
        byte[] libraries = Replies.bytes(server.call("FUNCTION", "DUMP"));
        out.write(libraries, 0, libraries.length - DumpPayload.FOOTER_SIZE);
        for (; Destination.select(server, database); database++) {
            String cursor = "0";
            do {
                Reply page = server.call("SCAN", cursor, "COUNT", PAGE_KEYS);
                cursor = Replies.text(Replies.element(page, 0));
                writeKeys(Replies.list(Replies.element(page, 1)));
                progress.maybeTell(() -> "database " + database);
            } while (!cursor.equals("0"));
        }
        out.write(RdbFile.END_OF_FILE);
        out.flush();
    }

    private void writeKeys(List<Reply> keys) throws IOException {
        for (Reply key : keys) {
            server.send(request("PEXPIRETIME", Replies.bytes(key)));
            server.send(request("DUMP", Replies.bytes(key)));
        }
        Map<Reply, Long> undumped = new LinkedHashMap<>();
        for (Reply key : keys) {
            long endMillis = Replies.number(server.receive());
            Reply dumped = server.receive();
            if (endMillis == -2 || dumped instanceof Reply.Nil) {
                continue;
            }
            if (dumped instanceof Reply.Bulk bulk && (keepsFieldEnds || !OlderPayloads.hasFieldEnds(bulk.bytes()))) {
                byte[] payload = OlderPayloads.withoutActiveTimes(bulk.bytes());
                writeHead(Replies.bytes(key), endMillis, payload[0]);
                out.write(payload, 1, payload.length - 1 - DumpPayload.FOOTER_SIZE);
            } else {
                undumped.put(key, endMillis);
            }
        }
        for (Map.Entry<Reply, Long> each : undumped.entrySet()) {
            writeInPages(Replies.bytes(each.getKey()), each.getValue());
        }
    }

    private void writeInPages(byte[] key, long endMillis) throws IOException {
        String type = Replies.text(server.call("TYPE", key));
        try (PagedValue value = new PagedValue(server, key, directory)) {
            if (!value.read(type, keepsFieldEnds)) {
                progress.leaveOut(key, database, "DUMP fails for this " + type);
            } else if (!value.isEmpty()) {
                writeHead(key, endMillis, value.type());
                value.writeTo(out);
            }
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
        hasFieldEnds |= type == DumpPayload.HASH_WITH_ENDS;
        progress.keys++;
    }

    /** The version is known only now, and the checksum covers it. */
    private void seal(FileChannel file) throws IOException {
        if (hasFieldEnds) {
            progress.say("fields of hashes expire, so the file needs Redis 7.4; see --drop-field-expiry");
            Channels.newOutputStream(file.position(0)).write(FOR_REDIS_7_4.getBytes(US_ASCII));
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
