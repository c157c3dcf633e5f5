package io.ringtail.server.cli;

import com.google.gson.JsonParseException;
import io.ringtail.protocol.Printable;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import io.ringtail.server.status.Status;
import io.ringtail.server.status.StatusScreen;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringtail status}. */
@Command(
        name = "status",
        description = "Shows a running cluster: what is wrong, what is under way, nodes, hot and big keys.",
        footer = {
            "",
            "Columns of a node:",
            "  ANSWERS  how long other nodes wait for it",
            "  CMD/S    commands that it runs, also as a leader; work as a replica does not count",
            "  BUSY     the part of the time in which its event loops work",
            "  OWNS     its share of the ring; a new node gets it when it is filled",
            "",
            "Exits with 2 if something is critical, and with 1 if the node cannot be asked."
        })
final class StatusTool extends Tool {
    private static final int CRITICAL = 2;
    private static final long WATCH_NANOS = 2_000_000_000L;
    /** Bytes, because the {@link Terminal} escapes text. */
    private static final byte[] CLEAR_SCREEN = "\033[H\033[2J".getBytes(StandardCharsets.US_ASCII);

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Option(names = "--watch", description = "again every two seconds, until Ctrl-C")
    boolean watches;

    @Option(names = "--json", description = "for programs")
    boolean isJson;

    @Override
    int run() throws IOException {
        try (RemoteServer server = RemoteServer.connect(connection.endpoint())) {
            while (true) {
                String json = Replies.text(server.call("RT.STATUS"));
                Status status = Status.parse(json);
                if (watches && !isJson && System.console() != null) {
                    System.out.writeBytes(CLEAR_SCREEN);
                }
                System.out.print(isJson ? Printable.json(json) + "\n" : StatusScreen.of(status));
                if (!watches || System.out.checkError()) {
                    return status.findings().stream().anyMatch(Status.Finding::critical) ? CRITICAL : 0;
                }
                LockSupport.parkNanos(WATCH_NANOS);
            }
        } catch (JsonParseException e) {
            throw new IOException(connection.endpoint() + " answers RT.STATUS with something that is no status", e);
        }
    }
}
