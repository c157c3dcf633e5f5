package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.loop.Sockets;
import io.ringtail.server.tls.Fixtures;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which loop serves a connection, and which connections are paired. Real sockets. */
final class PairedLoopsTest {
    private static final ConditionFactory SOON = await().pollInterval(Duration.ofMillis(5));

    private int requests;

    @ParameterizedTest
    @CsvSource({"4, 4", "2, 5"})
    void loopsOfOneNumberPairAlsoAfterABreak(int loopsOfA, int loopsOfB) {
        try (PeerNode a = new PeerNode(1, loopsOfA);
                PeerNode b = new PeerNode(2, loopsOfB)) {
            PeerNode.introduce(a, b);
            awaitLinks(a, b, 1);
            assertServedByNumber(a, b);
            assertServedByNumber(b, a);

            // The paired connections of the other direction end too, because they may have lost answers.
            a.network.closeIncoming();
            awaitLinks(a, b, 2);
            assertServedByNumber(a, b);
            assertServedByNumber(b, a);
        }
    }

    @Test
    void aRemovedMemberIsServedUntilItKnows() {
        try (PeerNode a = new PeerNode(1, 1);
                PeerNode b = new PeerNode(2, 1)) {
            PeerNode.introduce(a, b);
            awaitLinks(a, b, 1);
            PeerNode.Desk staying = a.data.getFirst();
            PeerNode.Desk leaving = b.data.getFirst();
            leaving.ask(a.id, "last");
            ReplyPath path = pathOf(staying, "last");

            int ignored = staying.on(() -> {
                int writes = writesOfAnswerAndRequest(staying.links, path, "before");
                staying.links.members(List.of());
                return writes + writesOfAnswerAndRequest(staying.links, path, "after");
            });

            SOON.until(() -> !staying.isUp(b.id));
            assertThat(staying.on(path::isOpen)).isTrue();
            SOON.until(() -> leaving.count("1: before") == 1 && leaving.count("1: after") == 1);
        }
    }

    @Test
    void loopsPairOverTls(@TempDir Path directory) throws IOException {
        Fixtures files = new Fixtures(directory);
        Configuration configuration = new Configuration();
        configuration.start("tls-cluster", "yes");
        configuration.start("tls-cert-file", files.file("ed25519.pem").toString());
        configuration.start("tls-key-file", files.file("ed25519.pem").toString());
        configuration.start("tls-ca-cert-file", files.file("ca.crt").toString());
        try (Tls tls = new Tls(configuration)) {
            tls.open();
            Consumer<PeerNetwork> secure = network -> network.secure(() -> List.of("secret"), tls);
            try (PeerNode a = new PeerNode(PeerNode.options(1), 3, Sockets.best(), secure);
                    PeerNode b = new PeerNode(PeerNode.options(2), 3, Sockets.best(), secure)) {
                PeerNode.introduce(a, b);
                awaitLinks(a, b, 1);
                assertServedByNumber(a, b);
            }
        }
    }

    @Test
    void aConnectionOfAnEarlierProcessIsNotPaired() throws IOException {
        try (PeerNode a = new PeerNode(1, 1);
                PeerNode b = new PeerNode(2, 1);
                RawPeer earlier = connect(a, ProtocolVersion.PAIRED_LINKS, new LoopName(7, 0))) {
            PeerNode.Desk desk = a.data.getFirst();
            a.network.members(List.of(b.member()));
            SOON.until(() -> desk.isUp(2));

            earlier.send(PeerNode.message(2, "late"));

            assertThat(desk.on(pathOf(desk, "late")::isPaired)).isFalse();
        }
    }

    @Test
    void aLoopsNewConnectionEndsItsOldOne() throws IOException {
        LoopName last = new LoopName(7, 0xFFFF);
        try (PeerNode a = new PeerNode(1, 2);
                RawPeer old = connect(a, ProtocolVersion.PAIRED_LINKS, last)) {
            PeerNode.Desk desk = a.data.get(1);
            old.send(PeerNode.message(2, "old"));
            ReplyPath path = pathOf(desk, "old");

            connect(a, ProtocolVersion.PAIRED_LINKS, last).close();

            assertThat(desk.on(path::isOpen)).isFalse();
        }
    }

    @Test
    void aNodeOfVersion13IsServedThoughItsOfferToPairIsIgnored() throws IOException {
        try (PeerNode a = new PeerNode(1, 2);
                RawPeer older = connect(a, 13, null)) {
            older.send(PeerNode.message(Frames.NAME, "12345678"));
            older.send(PeerNode.message(2, "next"));

            assertThat(older.receive()).isEqualTo(PeerNode.message(3, "next"));
        }
    }

    private void assertServedByNumber(PeerNode from, PeerNode to) {
        for (int loop = 0; loop < from.data.size(); loop++) {
            PeerNode.Desk asking = from.data.get(loop);
            PeerNode.Desk serving = to.data.get(loop % to.data.size());
            String text = "request " + requests++;
            asking.ask(to.id, text);
            ReplyPath path = pathOf(serving, text);

            int writes = serving.on(() -> writesOfAnswerAndRequest(serving.links, path, "for " + text));

            assertThat(writes).as("for loop " + loop).isEqualTo(loop < to.data.size() ? 1 : 2);
            SOON.until(() -> asking.count(to.id + ": for " + text) == 1);
        }
    }

    private static int writesOfAnswerAndRequest(LoopLinks links, ReplyPath path, String text) {
        byte[] answer = PeerNode.message(MessageType.JOBS_REPLY.code(), text);
        byte[] request = PeerNode.message(2, "own");
        links.flush();
        path.send(answer, 0, answer.length);
        links.send(path.memberId(), request, 0, request.length);
        return links.pendingWrites();
    }

    private static ReplyPath pathOf(PeerNode.Desk desk, String text) {
        return SOON.until(() -> desk.paths.get(text), Objects::nonNull);
    }

    private static void awaitLinks(PeerNode a, PeerNode b, int times) {
        SOON.until(() -> a.data.stream().allMatch(desk -> desk.count("up 2") >= times && desk.isUp(2))
                && b.data.stream().allMatch(desk -> desk.count("up 1") >= times && desk.isUp(1)));
    }

    private static RawPeer connect(PeerNode to, int version, @Nullable LoopName loop) throws IOException {
        Handshake.Hello usual = RawPeer.hello(2);
        return RawPeer.connect(to.port)
                .greet(new Handshake.Hello(
                        1, version, usual.purpose(), false, usual.identity(), usual.nonce(), "test", null, loop));
    }
}
