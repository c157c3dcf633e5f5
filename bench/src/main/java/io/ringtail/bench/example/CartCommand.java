package io.ringtail.bench.example;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryCluster;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail example cart}: makes a cluster for {@link CartStory}, and stops and deletes all that was started,
 * whatever happens meanwhile. Confined to the main thread.
 */
@Command(
        name = "cart",
        description = {
            "Starts three nodes, cuts the network between them, and has a client on each side put something into the same shopping cart.",
            "Shows what becomes of both carts, and how a client makes one of them."
        })
final class CartCommand extends Subcommand {
    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "of node 1; the others follow; node ports are 10000 above")
    private int port = 7201;

    @Override
    protected int run() throws IOException {
        int code = TemporaryCluster.run(null, false, cluster -> {
            new CartStory(cluster, port, this::say).tell();
            return 0;
        });
        say("\nAll nodes are stopped, their data deleted.");
        return code;
    }
}
