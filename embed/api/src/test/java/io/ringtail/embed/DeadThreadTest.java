package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.server.loop.NodeThreads;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadThreadTest {
    @ParameterizedTest
    @ValueSource(strings = {"event-loop-1", "platform", "virtual"})
    void theNodeClosesAndTellsItsProgram(String thread) throws IOException {
        Error error = new OutOfMemoryError("on purpose");
        Runnable dying = () -> {
            throw error;
        };
        Ringtail ringtail = Ringtail.builder().setting("io-threads", "1").start();
        try (BlockingClient client = new BlockingClient(ringtail.port(), 60_000)) {
            assertThat(client.text("PING")).isEqualTo("PONG");
            onEventLoop(ringtail, () -> {
                switch (thread) {
                    case "platform" -> NodeThreads.start(thread, dying);
                    case "virtual" -> NodeThreads.startVirtual(thread, dying);
                    default -> NodeThreads.vital(dying).run();
                }
            });

            assertThatThrownBy(() -> ringtail.onStop().get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(RingtailException.class)
                    .hasRootCause(error);
            assertThatThrownBy(() -> client.call("PING")).isInstanceOf(IOException.class);
        }
        assertThat(ringtail.dataDirectory()).doesNotExist();
        assertThatThrownBy(ringtail::close).hasMessageContaining(thread + " died");
    }

    private static void onEventLoop(Ringtail ringtail, Runnable task) {
        ringtail.host()
                .running()
                .server()
                .services()
                .sessions()
                .all()
                .forEach(session -> session.connection().killIf(() -> {
                    task.run();
                    return false;
                }));
    }
}
