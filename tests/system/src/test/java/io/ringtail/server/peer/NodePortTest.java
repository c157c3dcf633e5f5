package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringtail.server.tls.SelfSigned;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a node with a password, users or client certificates lets in at its node port. */
class NodePortTest {
    private static final String ADVICE = "give the new node the cluster's current requirepass";
    private static final String SHOP = "user shop on >its ~shop:* +@all -@dangerous";

    private final List<GuardedNode> nodes = new ArrayList<>();
    private Path directory = Path.of("");

    @BeforeEach
    void use(@TempDir Path temporary) {
        directory = temporary;
    }

    @AfterEach
    void stop() throws IOException {
        for (GuardedNode node : nodes) {
            node.close();
        }
    }

    private GuardedNode start(String... lines) throws IOException {
        nodes.add(new GuardedNode(directory.resolve("node" + nodes.size()), lines));
        return nodes.getLast();
    }

    private GuardedNode restart(GuardedNode node, String... lines) throws IOException {
        nodes.add(node.restart(lines));
        return nodes.getLast();
    }

    private String tryToJoin(GuardedNode seed, String lines) throws IOException {
        return start(seed.join(), lines).joins(seed);
    }

    private static void assertRefusesTheKeyless(GuardedNode node) throws IOException {
        try (RawPeer stranger = RawPeer.connect(node.nodePort)) {
            stranger.send(Handshake.encode(RawPeer.hello(7)));
            byte[] challenge = stranger.receive();
            assertThat(Handshake.decodeChallenge(challenge, 0, challenge.length)
                            .identity()
                            .clusterId())
                    .isZero();
            stranger.send(Handshake.encodeProof(new byte[0]));
            assertThat(stranger.refusal()).isEqualTo(Refusal.SECRET_MISSING.code());
        }
    }

    @Test
    void onlyTheCurrentPasswordOfAnAdministratorLetsANodeIn() throws IOException {
        GuardedNode first = start("requirepass former", SHOP, "user gone off >gone +@all");
        assertRefusesTheKeyless(first);
        assertThat(first.ask("AUTH former", "CONFIG SET requirepass current")).contains("OK");
        assertThat(tryToJoin(first, "")).contains(ADVICE);
        assertThat(tryToJoin(first, "user a on >former >its >gone +@all")).contains(ADVICE);
        assertThat(tryToJoin(first, "requirepass current")).isEqualTo("member");
    }

    @Test
    void theFormerPasswordLetsANodeInDuringItsGrace() throws IOException {
        GuardedNode first = start("requirepass former", "requirepass-grace 600");
        assertThat(first.ask("AUTH former", "CONFIG SET requirepass current")).contains("OK");
        assertThat(tryToJoin(first, "requirepass former")).isEqualTo("member");
    }

    @Test
    void withoutAnAdministratorANodeNeedsThePasswordsOfAllUsers() throws IOException {
        String users = "user default off\nuser report on >other ~* +@read\n" + SHOP;
        Path file = Files.writeString(directory.resolve("users.acl"), users);
        GuardedNode first = start("aclfile " + file);
        assertThat(tryToJoin(first, "user default off\n" + SHOP)).contains(ADVICE);
        assertThat(tryToJoin(first, users)).isEqualTo("member");
    }

    @Test
    void clientCertificatesAloneProtectTheNodePortToo() throws Exception {
        GuardedNode first = start(certified(SelfSigned.write(directory, "first")));
        assertRefusesTheKeyless(first);
        assertThat(tryToJoin(first, certified(SelfSigned.write(directory, "other"))))
                .contains(ADVICE);
        assertThat(tryToJoin(first, certified(directory.resolve("first")))).isEqualTo("member");
    }

    private static String certified(Path file) {
        return "port 0\ntls-port auto\ntls-cert-file " + file + "\ntls-key-file " + file + "\ntls-ca-cert-file " + file;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONFIG SET requirepass a",
                "CONFIG SET cluster-secret a",
                "ACL SETUSER a on",
                "ACL SETUSER default -@write"
            })
    void aStrangerWhoCameEarlierIsNotAnsweredAfter(String command) throws IOException {
        GuardedNode node = start();
        try (RawPeer stranger = RawPeer.connect(node.nodePort).greet(RawPeer.hello(7))) {
            assertThat(node.ask(command)).contains("OK");
            assertThatIOException().isThrownBy(() -> {
                stranger.send(new byte[Frames.PING_SIZE]);
                stranger.receive();
            });
        }
    }

    @Test
    void aMemberThatWasDownWhenThePasswordWasSetComesBack() throws IOException {
        GuardedNode first = start();
        GuardedNode second = start(first.join());
        second.awaitLinksWith(first);
        second.close();
        assertThat(first.ask("CONFIG SET requirepass later")).contains("OK");
        second = restart(second);
        second.awaitLinksWith(first);
        GuardedNode returned = second;
        GuardedNode.eventually(() -> returned.ask("PING").contains("NOAUTH"));
        assertThat(Files.getPosixFilePermissions(directory.resolve("node0/peers")))
                .hasSize(2);
    }

    @Test
    void membersOfAVersionWithoutKeysNeedNoPasswordInCommon() throws IOException {
        GuardedNode first = start();
        GuardedNode second = start(first.join());
        second.awaitLinksWith(first);
        second.close();
        first.close();
        Files.delete(directory.resolve("node0/peers"));
        Files.delete(directory.resolve("node1/peers"));
        // A start waits for the other member, so both start at once.
        var starting = CompletableFuture.supplyAsync(() -> {
            try {
                return first.restart("requirepass one");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        second = restart(second, "requirepass another");
        nodes.add(starting.join());
        second.awaitLinksWith(starting.join());
    }

    @Test
    void nodesMeetOnlyIfBothHaveThePassword() throws IOException {
        GuardedNode first = start("requirepass same");
        GuardedNode second = start("requirepass same");
        assertThat(second.ask("AUTH same", "CLUSTER MEET 127.0.0.1 " + first.port + " " + first.nodePort))
                .contains("OK");
        second.awaitLinksWith(first);
        assertThat(tryToJoin(start(), "requirepass same"))
                .startsWith("refused it")
                .contains(ADVICE);
    }
}
