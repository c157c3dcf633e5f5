package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A stop waits for its clients as long as {@code shutdown-timeout} says. */
class DismissalTest {
    /** More than the buffers of both sockets hold. */
    private static final int REPLY_BYTES = 24 << 20;

    @Test
    void clientThatTakesItsReplyAfterMoreThanThreeSecondsGetsAllOfIt() throws Exception {
        try (TestServer server = new TestServer("shutdown-timeout", "600");
                RawClient client = new RawClient(server.port)) {
            client.socket().setSoTimeout(600_000);
            client.send(RawClient.encode("ECHO", "x".repeat(REPLY_BYTES)));
            InputStream in = client.socket().getInputStream();
            assertThat(in.read()).isEqualTo('$');
            FutureTask<Boolean> stop = new FutureTask<>(() -> {
                server.close();
                return true;
            });
            Thread.ofPlatform().start(stop);
            assertThatThrownBy(() -> stop.get(3500, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(in.readAllBytes().length).isGreaterThan(REPLY_BYTES);
            assertThat(stop.get()).isTrue();
        }
    }
}
