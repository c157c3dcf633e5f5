package io.ringtail.server.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.StoreBackups;
import io.ringtail.engine.StoreBackups.Item;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A node that is being backed up, as the tool sees it through {@link BackupCommands}. Confined to one thread. */
final class SourceNode implements Closeable {
    private static final String COMMAND = "RT.BACKUP";

    private final RemoteServer server;
    private final long pin = ThreadLocalRandom.current().nextLong();
    private boolean isPinned;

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

    NodeCopy begin() throws IOException {
        isPinned = true;
        return decode(server.call(COMMAND, "BEGIN", pin), NodeCopy::read);
    }

    void renew() throws IOException {
        if (isPinned) {
            server.call(COMMAND, "RENEW");
        }
    }

    /** A copy with all that the log has by now; null if the node no longer has what follows the copy. */
    @Nullable NodeCopy withLog(NodeCopy copy, long momentMillis) throws IOException {
        Reply reply = server.call(COMMAND, "LOG", copy.logEnd(), momentMillis);
        return reply instanceof Reply.Nil ? null : copy.with(decode(reply, NodeCopy::readItems));
    }

    /**
     * Brings a file that the backup lacks, or the end that it lacks.
     *
     * @param keptBytes of the file that a saved backup vouches for
     * @param mayLink only for a file that no longer changes
     */
    void fetch(Path target, boolean isTable, Item item, long keptBytes, boolean mayLink) throws IOException {
        long size = Files.exists(target) ? Files.size(target) : 0;
        // A table gets its name when it is whole. A segment with another link is the node's own, and is never written.
        if (size >= item.size() && (isTable || keptBytes >= item.size())) {
            return;
        }
        boolean appends = !isTable && keptBytes > 0 && size >= keptBytes
                && Files.getAttribute(target, "unix:nlink").equals(1);
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        if (appends) {
            copy(target, isTable, item, keptBytes);
            return;
        }
        if (!mayLink || !link(temporary, isTable, item)) {
            copy(temporary, isTable, item, 0);
        }
        Files.move(temporary, target, ATOMIC_MOVE);
    }

    private boolean link(Path target, boolean isTable, Item item) throws IOException {
        Path original = Path.of(Replies.text(server.call(COMMAND, "PATH", isTable ? "TABLE" : "LOG", item.id())));
        try {
            if (!Files.isRegularFile(original)
                    || Files.size(original) != item.size()
                    || StoreBackups.mark(BackupDirectory.FILES, original, isTable) != item.mark()) {
                return false;
            }
            Files.createLink(target, original);
        } catch (IOException otherFileSystemOrOwner) {
            return false;
        }
        linkedBytes += item.size();
        return true;
    }

    private void copy(Path target, boolean isTable, Item item, long from) throws IOException {
        try (FileChannel file = FileChannel.open(target, CREATE, WRITE)) {
            for (file.position(from); file.position() < item.size(); ) {
                long at = file.position();
                byte[] chunk = Replies.bytes(
                        server.call(COMMAND, "READ", isTable ? "TABLE" : "LOG", item.id(), at, item.size() - at));
                if (chunk.length == 0) {
                    throw new IOException(server.endpoint() + " has only " + at + " bytes for " + target);
                }
                Channels.newOutputStream(file).write(chunk);
                copiedBytes += chunk.length;
            }
            file.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        try (server) {
            if (isPinned) {
                server.call(COMMAND, "END", pin);
            }
        }
    }
}
