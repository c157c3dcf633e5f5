package io.ringtail.server.cli;

import io.ringtail.protocol.Printable;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.data.Recycling;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The short commands with which an operator or an orchestrator looks after nodes. Confined to the main thread.
 */
final class NodeTools {
    private NodeTools() {}

    /** {@code ringtail health}: a probe for images that have no curl. */
    @Command(
            name = "health",
            description = "Exits with 0 if a node can serve and may be counted on, and else with 1. Needs no password.")
    static final class HealthTool extends Tool {
        private static final int TIMEOUT_SECONDS = 5;

        @Option(names = "--live", description = "any answer of the node will do")
        boolean isLiveEnough;

        @Option(
                names = "--keyspace",
                paramLabel = "PREFIX",
                description = "only the keyspace of this prefix has to be served; not for rolling restarts")
        @Nullable
        String keyspace;

        @Mixin
        ConnectionOptions connection = new ConnectionOptions();

        HealthTool() {
            connection.timeoutSeconds = TIMEOUT_SECONDS;
        }

        @Override
        int run() throws IOException {
            try (RemoteServer server = RemoteServer.connect(connection.endpoint())) {
                Reply reply = keyspace == null
                        ? server.ask("RT.READY", "STRICT")
                        : server.ask("RT.READY", "KEYSPACE", keyspace.getBytes(StandardCharsets.UTF_8));
                if (reply instanceof Reply.Failure refusal && refusal.text().startsWith("ERR wrong number")) {
                    // A node before 0.5.0 takes no arguments, and is always strict.
                    reply = server.ask("RT.READY");
                }
                if (reply instanceof Reply.Failure failure) {
                    System.out.println(Printable.line(failure.text()));
                    return isLiveEnough ? 0 : 1;
                }
                System.out.println("READY");
                return 0;
            }
        }
    }

    /** {@code ringtail shrink}. */
    @Command(
            name = "shrink",
            description = "Removes all nodes but some from a running cluster, and waits until their data have moved.",
            footer = {
                "",
                "--host must be a node that stays. The nodes that stay must be up, and enough for all replicas of a"
                        + " key.",
                "The removal goes on if this command is stopped. Run it again to wait for the end."
            })
    static final class ShrinkTool extends Tool {
        @Option(
                names = "--keep",
                required = true,
                split = ",",
                paramLabel = "HOST[:PORT]",
                description = "the nodes that stay, by the addresses that they announce")
        List<String> kept = new ArrayList<>();

        @Mixin
        ConnectionOptions connection = new ConnectionOptions();

        @Override
        int run() throws IOException {
            try (RemoteServer server = RemoteServer.connect(connection.endpoint())) {
                new Shrink(server, System.out::println).run(kept);
            }
            return 0;
        }
    }

    /** {@code ringtail recover}. It talks to the running node, so a container needs neither a shell nor a restart. */
    @Command(
            name = "recover",
            description =
                    "Makes a running node a cluster of its own, when most nodes of its cluster are lost for good.",
            footer = {
                "",
                "The node keeps its data, keyspaces, users and functions. What only the other nodes had is lost.",
                "Several survivors of whole data centers stay together, as with 'ringtail datacenter lose'.",
                "This cannot be undone, so make sure that the others are dead and not just cut off.",
                "It is refused while a majority is up."
            })
    static final class RecoverTool extends Tool {
        @Option(names = "--dry-run", description = "only say what would be lost")
        boolean isDryRun;

        @Option(names = "--partial", description = "also if the node is no replica of some keys, which are then lost")
        boolean isPartial;

        @Mixin
        ConnectionOptions connection = new ConnectionOptions();

        @Override
        int run() throws IOException {
            List<String> words = new ArrayList<>(List.of("RT.RECOVER"));
            if (isDryRun) {
                words.add("DRYRUN");
            }
            if (isPartial) {
                words.add("PARTIAL");
            }
            printLines(connection, words);
            System.out.println(
                    isDryRun
                            ? "Nothing was changed."
                            : "The cluster goes on without the nodes that are shut out. Start empty nodes that join"
                                    + " it.");
            return 0;
        }
    }

    /**
     * {@code ringtail recycle}. An orchestrator runs it before each start, so that a volume that a smaller cluster has
     * left behind serves again when the cluster grows.
     */
    @Command(
            name = "recycle",
            description = {
                "Empties the data directory of a stopped node that was removed from its cluster, so that it can join"
                        + " anew.",
                "Leaves every other directory as it is, and exits with 0 then, too."
            })
    static final class RecycleTool extends Tool {
        @Option(names = "--data-dir", paramLabel = "DIR", description = "default: ./data")
        Path directory = Path.of("data");

        @Override
        int run() throws IOException {
            System.out.println(directory
                    + (Recycling.emptyIfRemoved(directory)
                            ? " was the directory of a removed node, and has been emptied"
                            : " is not the directory of a removed node, and stays as it is"));
            return 0;
        }
    }
}
