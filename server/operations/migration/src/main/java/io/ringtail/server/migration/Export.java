package io.ringtail.server.migration;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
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
    private static final int PAGE_KEYS = 1000;

    private final Answerer server;
    private final Progress progress;
    private final Set<String> typesOfModules = new HashSet<>();
    private int database;

    private Export(Answerer server, Progress progress) {
        this.server = server;
        this.progress = progress;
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
            Export export = new Export(Answerer.of(server), progress);
            if (export.listsOwnSlotsOnly()) {
                throw new IOException(server.endpoint() + " lists only the keys of its own slots: use the node's port,"
                        + " not its cluster-client-port");
            }
            export.writeAll(channel, target, directory);
            channel.force(true);
            Files.move(temporary, file, ATOMIC_MOVE);
        } catch (CommandException e) {
            throw new IOException(server.endpoint() + " answers with a damaged value: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void writeAll(FileChannel file, ExportTarget target, Path directory) throws IOException {
        RdbOutput out = new RdbOutput(file, Replies.bytes(server.call("FUNCTION", "DUMP")));
        KeyExport keys = new KeyExport(server, target, directory, out, new Told());
        for (; Destination.select(server, database); database++) {
            out.select(database);
            String cursor = "0";
            do {
                Reply page = server.call("SCAN", cursor, "COUNT", PAGE_KEYS);
                cursor = Replies.text(Replies.element(page, 0));
                List<byte[]> names = new ArrayList<>();
                for (Reply name : Replies.list(Replies.element(page, 1))) {
                    names.add(Replies.bytes(name));
                }
                keys.write(names, server.exchange(KeyExport.requests(names)));
                progress.keys = out.keyCount();
                progress.maybeTell(() -> "database " + database);
            } while (!cursor.equals("0"));
            for (byte[] index : IndexImport.names(server, progress)) {
                progress.leaveOut(IndexImport.label(database, index), "a file has only its keys");
            }
        }
        out.seal();
        if (out.readerOfFieldEnds() instanceof String reader) {
            progress.say("fields of hashes expire, so the file needs " + reader
                    + "; see --target and --drop-field-expiry");
        }
    }

    /** Version 0.2.0 also calls its plain port a cluster's, if the node has no cluster-client-port. */
    private boolean listsOwnSlotsOnly() throws IOException {
        List<String> info = Replies.text(server.call("INFO", "server")).lines().toList();
        if (!info.contains("redis_mode:cluster")) {
            return false;
        }
        Reply answer = server.ask("CONFIG", "GET", "port", "tls-port", "cluster-client-port");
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

    private final class Told implements KeyExport.Omissions {
        @Override
        public void leaveOut(byte[] key, String reason) {
            progress.leaveOut(key, database, reason);
        }

        @Override
        public void simplifyStream(byte[] key) {
            progress.simplifyStream(key, database);
        }

        @Override
        public boolean takes(byte[] key, ModuleId id) {
            if (typesOfModules.add(id.name())) {
                progress.say(
                        "the file has values of the type " + id.name() + ", so its server needs the module for them");
            }
            return true;
        }
    }
}
