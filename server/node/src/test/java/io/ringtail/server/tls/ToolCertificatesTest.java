package io.ringtail.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import io.ringtail.server.remote.ClientTls;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connections of the tools, with the files that OpenSSL makes. */
class ToolCertificatesTest {
    private static String ping(int port, Fixtures files, String own, String authority) throws IOException {
        ClientTls tls = new ClientTls(
                List.of(files.file(authority)),
                files.file(own),
                files.file(own),
                new ClientTls.KeyPassword(Fixtures.PASSWORD, "--key-pass"),
                null,
                ClientTls.Check.AUTHORITY);
        try (RemoteServer server =
                RemoteServer.connect(new Endpoint("127.0.0.1", port, null, null, tls, Patience.MILLIS))) {
            return server.call("PING").toString();
        }
    }

    @Test
    void aToolTakesTheSameFilesAsANode(@TempDir Path directory) throws IOException {
        Fixtures files = new Fixtures(directory);
        String own = files.file("rsa.pem").toString();
        String authority =
                Fixtures.copy("ca.crt", directory.resolve("of-node.crt")).toString();
        try (LocalCluster node = LocalCluster.start(
                directory,
                1,
                "tls-port",
                "auto",
                "tls-cert-file",
                own,
                "tls-key-file",
                own,
                "tls-ca-cert-file",
                authority)) {
            int port = node.port(0);
            for (String name : List.of("request.pem", "shuffled.pem", "pss.pem", "ed25519.pem")) {
                assertThat(ping(port, files, name, "ca.crt")).contains("PONG");
            }
            assertThatIOException()
                    .isThrownBy(() -> ping(port, files, "p521.pem", "other.crt"))
                    .withMessageContaining("its issuer CN=ca is not a trusted authority");
        }
    }
}
