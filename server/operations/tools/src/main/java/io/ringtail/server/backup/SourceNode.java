package io.ringtail.server.backup;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.StoreBackups;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.command.backup.NodeCopy;
import io.ringtail.server.remote.Endpoint;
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

    private final Endpoint endpoint;
    private final BackupNetwork.Line server;
    private OptionalLong pin = OptionalLong.empty();

    /** Known after {@link #state}. */
    long id;

    long copiedBytes;
    long linkedBytes;

    SourceNode(BackupNetwork network, Endpoint endpoint) throws IOException {
        this.endpoint = endpoint;
        server = network.connect(endpoint);
    }

    private Reply call(Object... words) throws IOException {
        return requireSuccess(server.ask(words));
    }

    /** Returns null if the node's program is older than the subcommand. */
    private @Nullable Reply callIfKnown(Object... words) throws IOException {
        Reply reply = server.ask(words);
        boolean isUnknown =
                reply instanceof Reply.Failure failure && failure.text().startsWith("ERR unknown subcommand");
        return isUnknown ? null : requireSuccess(reply);
    }

    private Reply requireSuccess(Reply reply) throws IOException {
        if (reply instanceof Reply.Failure failure) {
            throw new IOException(endpoint + " answers " + COMMAND + " with " + failure.text());
        }
        return reply;
    }

    private <T> T decode(Reply reply, Function<MessageReader, T> reader) throws IOException {
        return Backup.decode(Replies.bytes(reply), endpoint, reader);
    }

    Backup.State state() throws IOException {
        return decode(call(COMMAND, "STATE"), in -> {
            id = in.readLong();
            return Backup.State.read(in);
        });
    }

    /** Has the node keep its tables and log until this connection is closed. */
    NodeCopy begin(long number) throws IOException {
        pin = OptionalLong.of(number);
        return decode(call(COMMAND, "BEGIN", number), NodeCopy::read);
    }

    /** Does nothing if the node keeps nothing under that number. */
    void end(long number) throws IOException {
        call(COMMAND, "END", number);
    }

    void renew() throws IOException {
        if (pin.isPresent()) {
            call(COMMAND, "RENEW");
        }
    }

    /** Tells the last moment of a complete backup. */
    void tellSaved(long momentMillis) throws IOException {
        var _ = callIfKnown(COMMAND, "SAVED", momentMillis);
    }

    /** See {@link StoreBackups#markEnd}. */
    void markEnd(long momentMillis) throws IOException {
        var _ = callIfKnown(COMMAND, "MARK", momentMillis);
    }

    /** See {@link io.ringtail.cluster.node.Turnover}. */
    long turnoverEpoch() throws IOException {
        return callIfKnown(COMMAND, "TURNOVER") instanceof Reply.Int epoch ? epoch.value() : 0;
    }

    boolean hasAmnesia() throws IOException {
        return callIfKnown(COMMAND, "AMNESIA") instanceof Reply.Int partitions && partitions.value() > 0;
    }

    /** A copy with all that the log has by now; null if the node no longer has what follows the copy. */
    @Nullable NodeCopy withLog(NodeCopy copy, long momentMillis) throws IOException {
        Reply reply = call(COMMAND, "LOG", copy.logEnd(), momentMillis);
        return reply instanceof Reply.Nil ? null : copy.with(decode(reply, NodeCopy::readItems));
    }

    /** Returns false if the node's file is not on this machine, or cannot be linked. */
    boolean link(BackupFile file, Path target) throws IOException {
        Path original = Path.of(Replies.text(call(COMMAND, "PATH", kind(file), file.item().id())));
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
                    Replies.bytes(call(COMMAND, "READ", kind(file), file.item().id(), at, bytes.remaining()));
            if (part.length == 0 || part.length > bytes.remaining()) {
                throw new IOException(
                        endpoint + " gives " + part.length + " bytes at offset " + at + " of " + file.name());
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
