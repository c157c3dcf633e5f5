package io.ringtail.server.backup;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.StoreBackups;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.command.backup.NodeCopy;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A node that is being backed up, as the tool sees it through {@link BackupCommands}. Confined to one thread. */
final class SourceNode implements Closeable {
    private static final String COMMAND = "RT.BACKUP";

    private final RemoteServer server;
    private OptionalLong pin = OptionalLong.empty();

    /** Known after {@link #state}. */
    long id;

    long copiedBytes;
    long linkedBytes;

    SourceNode(Endpoint endpoint) throws IOException {
        server = RemoteServer.connect(endpoint);
    }

    private <T> T decode(Reply reply, Function<MessageReader, T> reader) throws IOException {
        return Backup.decode(Replies.bytes(reply), server.endpoint(), reader);
    }

    Backup.State state() throws IOException {
        return decode(server.call(COMMAND, "STATE"), in -> {
            id = in.readLong();
            return Backup.State.read(in);
        });
    }

    /** Has the node keep its tables and log until this connection is closed. */
    NodeCopy begin(long number) throws IOException {
        pin = OptionalLong.of(number);
        return decode(server.call(COMMAND, "BEGIN", number), NodeCopy::read);
    }

    /** Does nothing if the node keeps nothing under that number. */
    void end(long number) throws IOException {
        server.call(COMMAND, "END", number);
    }

    void renew() throws IOException {
        if (pin.isPresent()) {
            server.call(COMMAND, "RENEW");
        }
    }

    /** Tells the last moment of a complete backup. A node of version 0.3.0 or older does not know the subcommand. */
    void tellSaved(long momentMillis) throws IOException {
        if (server.ask(COMMAND, "SAVED", momentMillis) instanceof Reply.Failure failure
                && !failure.text().startsWith("ERR unknown subcommand")) {
            throw server.refusal(COMMAND, failure);
        }
    }

    /** A copy with all that the log has by now; null if the node no longer has what follows the copy. */
    @Nullable NodeCopy withLog(NodeCopy copy, long momentMillis) throws IOException {
        Reply reply = server.call(COMMAND, "LOG", copy.logEnd(), momentMillis);
        return reply instanceof Reply.Nil ? null : copy.with(decode(reply, NodeCopy::readItems));
    }

    /** Returns false if the node's file is not on this machine, or cannot be linked. */
    boolean link(BackupFile file, Path target) throws IOException {
        Path original = Path.of(Replies.text(server.call(COMMAND, "PATH", kind(file), file.item().id())));
        try {
            if (!Files.isRegularFile(original)
                    || Files.size(original) != file.size()
                    || StoreBackups.mark(BackupDirectory.FILES, original, file.isTable()) != file.item().mark()) {
                return false;
            }
            Files.createLink(target, original);
        } catch (IOException otherFileSystemOrOwner) {
            return false;
        }
        linkedBytes += file.size();
        return true;
    }

    byte[] read(BackupFile file, long from, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.hasRemaining()) {
            long at = from + bytes.position();
            byte[] part =
                    Replies.bytes(server.call(COMMAND, "READ", kind(file), file.item().id(), at, bytes.remaining()));
            if (part.length == 0 || part.length > bytes.remaining()) {
                throw new IOException(
                        server.endpoint() + " gives " + part.length + " bytes at offset " + at + " of " + file.name());
            }
            bytes.put(part);
        }
        copiedBytes += size;
        return bytes.array();
    }

    private static String kind(BackupFile file) {
        return file.isTable() ? "TABLE" : "LOG";
    }

    @Override
    public void close() throws IOException {
        try (server) {
            if (pin.isPresent()) {
                end(pin.getAsLong());
            }
        }
    }
}
