package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The connection of a replica to its Redis. One thread copies the snapshot and then the commands into a {@link Spool},
 * and connects again when the link breaks. Another one tells Redis how far the import is. Safe for concurrent use.
 */
final class MasterLink implements Closeable {
    private static final long PERIOD_NANOS = 250_000_000;
    private static final long RECONNECT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int LINE_BYTES_MAX = 1024;
    private static final Pattern FULL = Pattern.compile("\\+FULLRESYNC (\\w+) (\\d{1,18})");

    private final Endpoint source;
    private final Spool spool;
    private final byte[] buffer = new byte[64 << 10];
    private volatile String history = "?";

    private volatile RemoteServer master;
    private volatile boolean isStreaming;
    private volatile boolean isClosed;
    private volatile long startOffset;
    private volatile long snapshotBytes;
    private volatile long appliedOffset;
    private volatile long receivedOffset;

    MasterLink(Endpoint source, Spool spool) throws IOException {
        this.source = source;
        this.spool = spool;
        master = RemoteServer.connect(source);
    }

    void start() {
        Thread.ofPlatform().daemon().name("import-receive").start(() -> {
            try {
                receiveSnapshot();
                receiveCommands();
            } catch (IOException e) {
                spool.fail(e);
            }
        });
        Thread.ofPlatform().daemon().name("import-acknowledge").start(() -> {
            while (!isClosed) {
                acknowledge();
                LockSupport.parkNanos(PERIOD_NANOS);
            }
        });
    }

    /** Bytes in the spool before the first command; 0 until the snapshot has come whole. */
    long snapshotBytes() {
        return snapshotBytes;
    }

    String history() {
        return history;
    }

    /** The replication offset behind what has come. It may lie within a command. */
    long receivedOffset() {
        return receivedOffset;
    }

    /** Redis' replication offset of a place in the spool. */
    long offsetOf(long spoolOffset) {
        return startOffset + spoolOffset - snapshotBytes;
    }

    /** Says what the destination has. Redis counts that for {@code WAIT}. */
    void applied(long offset) {
        appliedOffset = offset;
        acknowledge();
    }

    private synchronized void acknowledge() {
        RemoteServer current = master;
        try {
            if (isStreaming) {
                current.send(request("REPLCONF", "ACK", appliedOffset));
                current.flush();
            }
        } catch (IOException e) {
            // The receiving thread meets the same failure, and connects again.
            isStreaming = false;
        }
    }

    private synchronized void isStreaming(boolean now) {
        isStreaming = now;
    }

    private String synchronize(long offset) throws IOException {
        // Redis 2.8 refuses this, and goes on without it.
        Reply ignored = master.ask("REPLCONF", "capa", "eof", "capa", "psync2", "capa", "ringtail");
        // Without this Valkey 9 sends no fields that expire, and hangs up. Redis refuses it.
        ignored = master.ask("REPLCONF", "version", "9.0.0");
        master.send(request("PSYNC", history, offset));
        master.flush();
        return line();
    }

    /** Redis sends empty lines while it prepares the snapshot. */
    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        while (line.length() < LINE_BYTES_MAX && master.read(buffer, 1) > 0 && (buffer[0] != '\n' || line.isEmpty())) {
            line.append(buffer[0] < ' ' ? "" : Character.toString(buffer[0]));
        }
        return line.toString();
    }

    /** Its size comes first, or a mark that also ends it. After a mark Redis waits for an acknowledgement. */
    private void receiveSnapshot() throws IOException {
        String answer = synchronize(-1);
        Matcher full = FULL.matcher(answer);
        String head = full.matches() ? line() : answer;
        if (!full.matches() || !head.matches("\\$(EOF:.{40}|[1-9]\\d{0,17})")) {
            throw new IOException(source + " answers PSYNC with " + head);
        }
        history = full.group(1);
        startOffset = Long.parseLong(full.group(2));
        String mark = head.startsWith("$EOF:") ? head.substring(5) : "";
        long size = mark.isEmpty() ? Long.parseLong(head.substring(1)) : Long.MAX_VALUE;
        String tail = "";
        for (long received = 0; snapshotBytes == 0; ) {
            int count = master.read(buffer, (int) Math.min(buffer.length, size - received));
            received += count;
            int last = Math.min(count, mark.length());
            tail = tail.substring(Math.max(0, tail.length() - mark.length()))
                    + new String(buffer, count - last, last, ISO_8859_1);
            if (received == size || (!mark.isEmpty() && tail.endsWith(mark))) {
                snapshotBytes = received;
            }
            spool.write(buffer, count);
        }
    }

    private void receiveCommands() throws IOException {
        isStreaming(true);
        for (long offset = startOffset; !isClosed; ) {
            int count;
            try {
                count = master.read(buffer, buffer.length);
            } catch (IOException e) {
                resume(offset, e);
                continue;
            }
            spool.write(buffer, count);
            offset += count;
            receivedOffset = offset;
        }
    }

    private void resume(long offset, IOException cause) throws IOException {
        isStreaming(false);
        IOException last = cause;
        for (long start = System.nanoTime(); !isClosed && System.nanoTime() - start < RECONNECT_NANOS; ) {
            String answer = "";
            try {
                master.close();
                master = RemoteServer.connect(source);
                answer = synchronize(offset + 1);
            } catch (IOException e) {
                last = e;
            }
            if (answer.startsWith("+CONTINUE")) {
                history = answer.contains(" ") ? answer.substring(answer.indexOf(' ') + 1) : history;
                isStreaming(true);
                return;
            } else if (answer.startsWith("+")) {
                throw new IOException("the link to " + source + " broke, and Redis no longer has the writes since"
                        + " then: raise its repl-backlog-size, empty the destination and import again");
            }
            LockSupport.parkNanos(PERIOD_NANOS);
        }
        throw last;
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        master.close();
    }
}
