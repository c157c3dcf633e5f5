package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.session.Topic;
import io.ringtail.server.web.WebServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded node that has stopped must give its ports back, although its process goes on. */
class WebPortClosingTest {
    @Test
    @SuppressWarnings("NullAway") // a path that does not exist runs no command
    void aPortIsClosedEvenIfItsLoopWasJustAtWork(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 1, "metrics-port", "auto")) {
            Services services = cluster.server(0).services();
            for (int round = 0; round < 100; round++) {
                int port;
                try (WebServer web = new WebServer(services, null, null)) {
                    port = web.listen(Settings.METRICS_PORT);
                    web.serve();
                    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        socket.getOutputStream().write(Topic.bytes("GET /none HTTP/1.1\r\nHost: localhost\r\n\r\n"));
                        assertThat(Topic.text(socket.getInputStream().readAllBytes()))
                                .contains("404");
                    }
                }
                assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                        .isInstanceOf(ConnectException.class);
            }
        }
    }
}
