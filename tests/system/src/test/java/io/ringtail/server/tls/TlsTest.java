package io.ringtail.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.local.FreePorts;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with TLS between them. The first serves clients with TLS only. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TlsTest {
    private Path directory;
    private Path trusted;
    private Path stranger;
    private Path ofNodes;
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        trusted = SelfSigned.write(directory, "trusted");
        stranger = SelfSigned.write(directory, "stranger");
        ofNodes = Files.copy(trusted, directory.resolve("nodes"));
        cluster = LocalCluster.start(directory, 1, settings(ofNodes, 0));
        cluster.add(settings(trusted, FreePorts.one()));
        cluster.await("the second node", () -> cluster.node(1).isMember());
        cluster.server(0).services().security().awaitTold();
        cluster.server(1).services().security().awaitTold();
    }

    private String[] settings(Path own, int plainPort) {
        return new String[] {
            "port", "" + plainPort, "cluster-client-port", "0", "tls-port", "auto", "tls-cluster", "yes",
            "tls-cert-file", own.toString(), "tls-key-file", own.toString(), "tls-ca-cert-file", trusted.toString(),
            "write-timeout", "30000", "read-timeout", "30000", "peer-timeout", "30000"
        };
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private static BlockingClient connect(int port, Path authority, @Nullable Path own) throws IOException {
        SslContextBuilder builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authority.toFile());
        if (own != null) {
            builder.keyManager(own.toFile(), own.toFile());
        }
        var sockets = ((JdkSslContext) builder.build()).context().getSocketFactory();
        return new BlockingClient(sockets.createSocket(InetAddress.getLoopbackAddress(), port), Patience.MILLIS);
    }

    private static BlockingClient plain(int port) throws IOException {
        return new BlockingClient(new Socket(InetAddress.getLoopbackAddress(), port), Patience.MILLIS);
    }

    private static void ping(BlockingClient client) throws IOException {
        try (client) {
            assertThat(client.call("PING")).isInstanceOf(Reply.SimpleString.class);
        }
    }

    @Test
    void aLargeValueGoesInAtOneNodeAndComesOutAtTheOther() throws IOException {
        String value = "0123456789".repeat(200_000);
        try (BlockingClient first = connect(cluster.port(0), trusted, trusted);
                BlockingClient second = connect(cluster.server(1).tlsPort(), trusted, trusted)) {
            assertThat(first.call("SET", "large", value)).isInstanceOf(Reply.SimpleString.class);
            assertThat(second.call("GET", "large")).isEqualTo(first.call("ECHO", value));
        }
    }

    @Test
    void clientsWithoutTlsOrATrustedCertificateAreRefused() {
        for (int port : List.of(cluster.port(0), cluster.server(0).clusterClientPort(), cluster.server(1).tlsPort())) {
            assertThatIOException().isThrownBy(() -> ping(plain(port)));
            assertThatIOException().isThrownBy(() -> ping(connect(port, trusted, null)));
            assertThatIOException().isThrownBy(() -> ping(connect(port, trusted, stranger)));
        }
    }

    @Test
    void clusterClientsMayChooseWhereOthersMay() throws IOException {
        ping(plain(cluster.server(1).clusterClientPort()));
        ping(connect(cluster.server(1).clusterClientPort(), trusted, trusted));
    }

    @Test
    void theNodePortAsksForACertificate() {
        int port = cluster.node(0).ring().topology().members().getFirst().nodePort();
        long before = malformedMessages();
        assertThatIOException().isThrownBy(() -> ping(plain(port)));
        assertThatIOException().isThrownBy(() -> ping(connect(port, trusted, null)));
        assertThat(malformedMessages()).isEqualTo(before);
        assertThatIOException().isThrownBy(() -> ping(connect(port, trusted, trusted)));
        assertThat(malformedMessages()).isEqualTo(before + 1);
    }

    private long malformedMessages() {
        return cluster.view(0).traffic().malformed.sum() + cluster.view(1).traffic().malformed.sum();
    }

    @Test
    void aReplacedCertificateIsUsedAndAWrongOneIsNot() throws IOException {
        Tls tls = cluster.server(0).services().security().tls();
        try (BlockingClient stays = connect(cluster.port(0), trusted, trusted)) {
            assertThat(stays.call("CONFIG", "SET", "tls-key-file", stranger.toString()))
                    .asString().contains("does not fit");
            Files.writeString(ofNodes, "half written");
            tls.maybeReload();
            ping(connect(cluster.port(0), trusted, trusted));
            Files.write(ofNodes, Files.readAllBytes(stranger));
            tls.maybeReload();
            ping(connect(cluster.port(0), stranger, trusted));
            stays.call("CONFIG", "SET", "tls-cert-file", trusted.toString(), "tls-key-file", trusted.toString());
            ping(connect(cluster.port(0), trusted, trusted));
        }
    }

    @Test
    void aKeyInTheOlderFormIsRead() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024);
        KeyPair pair = generator.generateKeyPair();
        byte[] wrapped = pair.getPrivate().getEncoded();
        int wrapperBytes = 26;
        Path file = Files.writeString(directory.resolve("older"),
                SelfSigned.pem("RSA PRIVATE KEY", Arrays.copyOfRange(wrapped, wrapperBytes, wrapped.length)));
        assertThat(PemFiles.key(file, "", "tls-key-file-pass")).isEqualTo(pair.getPrivate());
    }

    @Test
    void cipherListsAreReadAsOpenSslReadsThem() {
        assertThat(Ciphers.ofTls12("DEFAULT:!MEDIUM")).hasSize(6);
        assertThat(Ciphers.ofTls12("!ECDSA:EECDH+AESGCM:+AES128")).containsExactly(
                "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
        assertThatThrownBy(() -> Ciphers.ofTls12("RC4")).hasMessageContaining("leaves none");
        assertThatThrownBy(() -> Ciphers.protocols("TLSv1.1")).hasMessageContaining("leaves none");
    }
}
