package io.ringtail.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.ringtail.server.config.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Handshakes in memory between nodes with different certificates. One of them also stands in for a client. */
class CertificateKindsTest {
    private static final ByteBufAllocator ALLOCATOR = ByteBufAllocator.DEFAULT;

    private final Fixtures files;
    private final List<Tls> opened = new ArrayList<>();
    private final List<End> ends = new ArrayList<>();

    CertificateKindsTest(@TempDir Path directory) {
        files = new Fixtures(directory);
    }

    private static final class End {
        final SslHandler handler;
        final EmbeddedChannel channel;
        String failure = "";

        End(SslHandler handler) {
            this.handler = handler;
            channel = new EmbeddedChannel(handler);
            channel.freezeTime();
        }

        void receive(Object bytes) {
            try {
                channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
                channel.checkException();
            } catch (DecoderException e) {
                failure += Tls.failure(e);
            }
        }

        boolean sendTo(End other) {
            Object bytes = channel.readOutbound();
            if (bytes != null) {
                other.receive(bytes);
            }
            return bytes != null;
        }
    }

    @AfterEach
    void close() {
        ends.forEach(end -> end.channel.finishAndReleaseAll());
        opened.forEach(Tls::close);
    }

    private Tls node(String name, String... settings) throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("tls-cluster", "yes");
        configuration.start("tls-cert-file", files.file(name + ".pem").toString());
        configuration.start("tls-key-file", files.file(name + ".pem").toString());
        configuration.start("tls-key-file-pass", Fixtures.PASSWORD);
        configuration.start("tls-ca-cert-file", files.file("ca.crt").toString());
        for (int i = 0; i < settings.length; i += 2) {
            configuration.start(settings[i], settings[i + 1]);
        }
        opened.add(new Tls(configuration));
        opened.getLast().open();
        return opened.getLast();
    }

    /** Returns the accepting end. The connecting one is the last of {@link #ends}. */
    private End shakeHands(Tls connecting, SslHandler accepting) {
        End server = new End(accepting);
        End client = new End(Objects.requireNonNull(connecting.forNode(ALLOCATOR, false)));
        ends.addAll(List.of(server, client));
        boolean isMoving = true;
        while (isMoving) {
            isMoving = client.sendTo(server) || server.sendTo(client);
        }
        return server;
    }

    private void assertLinked(Tls connecting, SslHandler accepting) {
        for (End end : List.of(shakeHands(connecting, accepting), ends.getLast())) {
            assertThat(end.failure).isEmpty();
            assertThat(end.handler.handshakeFuture().isSuccess()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "rsa, ed25519, TLSv1.3", "rsa, ed448, TLSv1.3", "rsa, p521, TLSv1.3", "rsa, pss, TLSv1.3",
        "p521, p521, TLSv1.3", "request, shuffled, TLSv1.3", "pss, ed25519, TLSv1.2", "rsa, p521, TLSv1.2"
    })
    void nodesAndClientsMayHaveAnyKindOfKey(String one, String other, String protocol) throws IOException {
        Tls first = node(one, "tls-protocols", protocol);
        Tls second = node(other);
        assertLinked(second, first.forClient(ALLOCATOR));
        assertLinked(second, Objects.requireNonNull(first.forNode(ALLOCATOR, true)));
        assertLinked(first, Objects.requireNonNull(second.forNode(ALLOCATOR, true)));
    }

    @Test
    void aChainInAnotherOrderServesClientsWithoutCertificates() throws IOException {
        assertLinked(node("rsa"), node("shuffled", "tls-auth-clients", "no").forClient(ALLOCATOR));
    }

    @ParameterizedTest
    @CsvSource({"foreign, its issuer CN=other is not a trusted authority", "expired, it has expired at"})
    void aRefusalNamesTheCertificateAndTheCause(String name, String cause) throws IOException {
        End server = shakeHands(node(name), node("rsa").forClient(ALLOCATOR));
        assertThat(server.failure).contains("the certificate of CN=" + name + " is refused: " + cause);
        assertThat(ends.getLast().failure).contains("Received fatal alert: certificate_");
        assertThat(server.channel.isOpen())
                .as("until the alert can have been read")
                .isTrue();
        server.channel.advanceTimeBy(1, TimeUnit.SECONDS);
        server.channel.runPendingTasks();
        assertThat(server.channel.isOpen()).isFalse();
    }

    @Test
    void anAuthorityOfTheDirectoryIsSwitchedOffByRenamingItsFile() throws IOException {
        Path directory = Files.createDirectory(files.directory().resolve("authorities"));
        Path other = Fixtures.copy("other.crt", directory.resolve("other.crt"));
        Tls node = node("rsa", "tls-ca-cert-dir", directory.toString());
        Tls client = node("foreign");
        assertLinked(client, node.forClient(ALLOCATOR));
        Files.move(other, directory.resolve("other.crt.disabled"));
        node.maybeReload();
        assertThat(shakeHands(client, node.forClient(ALLOCATOR)).failure).contains("not a trusted authority");
    }
}
