package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.view.Rerun;
import io.ringtail.server.Server;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.config.Configuration;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Commands that come upon a long walk within the exclusive section. */
class LongWorkTest {
    @Test
    void theCommandIsBegunAgainWhenTheWalkHasBeenMadeOutside() throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        AtomicInteger begun = new AtomicInteger();
        HeapData data = new HeapData();
        try (Server server = new Server(configuration, data, table -> {
            TestServer.addDataCommands(table);
            table.add("walk", 1, call -> {
                call.reply().arrayHeader(1);
                if (begun.incrementAndGet() < 4) {
                    throw Rerun.LONG_WORK.restart();
                }
                call.reply().integer(begun.get());
            }).flags(CommandFlag.WORKER, CommandFlag.WRITE);
        })) {
            try (RawClient client = new RawClient(server.open())) {
                assertThat(client.ask("walk")).isEqualTo("[:4]");
                assertThat(client.ask("ping")).isEqualTo("+PONG");
            }
        }
    }
}
