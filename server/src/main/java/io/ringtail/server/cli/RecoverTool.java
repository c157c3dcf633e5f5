package io.ringtail.server.cli;

import io.ringtail.protocol.Printable;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringtail recover}. It talks to the running node, so a container needs neither a shell nor a restart. */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Makes a running node a cluster of its own, when most nodes of its cluster are lost for good.",
        footer = {
            "",
            "The node keeps its data, keyspaces, users and functions. What only the other nodes had is lost.",
            "This cannot be undone, so make sure that the others are dead and not just cut off.",
            "It is refused while a majority is up."
        })
final class RecoverTool extends Tool {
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
        try (RemoteServer server = RemoteServer.connect(connection.endpoint())) {
            for (Reply line : Replies.list(server.call(words.toArray()))) {
                System.out.println(Printable.line(Replies.text(line)));
            }
        }
        System.out.println(
                isDryRun
                        ? "Nothing was changed."
                        : "The node is a cluster of its own now, and serves. Start empty nodes that join it.");
        return 0;
    }
}
