package io.ringtail.server.peer;

import static io.ringtail.server.peer.GuardedNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.topology.Member;
import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who counts as a member of a protected node: node 1, in cluster 77. The other member is node 2. */
class GuardTest {
    private static final long CLUSTER = 77;
    private static final long MEMBER = 2;
    /** The incarnation that {@link RawPeer#admit} tells. */
    private static final long INCARNATION = 1;

    private record Password(String text) implements Protection {
        @Override
        public boolean isOn() {
            return true;
        }

        @Override
        public List<byte[]> passwords() {
            return List.of(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static final class MemoryFile implements SmallFile {
        private volatile byte[] content = new byte[0];

        @Override
        public byte[] read() {
            return content;
        }

        @Override
        public void write(byte[] next) {
            content = next;
        }
    }

    private final MemoryFile file = new MemoryFile();

    /** It has a control loop only, so it makes one connection to each member. */
    private static PeerNode node(long id, String password, SmallFile file, Long... stored) throws IOException {
        PeerNode node = new PeerNode(PeerNode.impatient(id, 60_000, 60_000, 1 << 20), 0);
        node.network.protect(new Password(password), MemberKeys.open(file, List.of(stored), _ -> true));
        node.network.clusterId(CLUSTER);
        return node;
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    }

    private static List<Member> memberAt(ServerSocket address) {
        return List.of(new Member(MEMBER, "127.0.0.1", address.getLocalPort(), 1, 1, ""));
    }

    private static boolean letsIn(PeerNode node, long clusterId, long nodeId, long incarnation) throws IOException {
        try (RawPeer peer = RawPeer.connect(node.port)) {
            peer.send(Handshake.encode(new Handshake.Hello(
                    1,
                    11,
                    Handshake.Purpose.CONTROL,
                    false,
                    new Handshake.Identity(clusterId, nodeId, incarnation, 0),
                    new Handshake.Nonce(1, 2),
                    "test",
                    null)));
            peer.receive();
            peer.send(Handshake.encodeProof(new byte[0]));
            byte[] answer = peer.receive();
            return !Handshake.isRefused(answer, 0, answer.length);
        }
    }

    @Test
    void anOldMemberIsLetInOnlyWhileItAnswersAtItsAddress() throws IOException {
        try (PeerNode node = node(1, "a", file, MEMBER)) {
            try (ServerSocket address = listen()) {
                node.network.members(memberAt(address));
                try (RawPeer _ = RawPeer.accept(address).admit(MEMBER)) {
                    eventually(() -> node.control.isUp(MEMBER));
                    assertThat(letsIn(node, CLUSTER, MEMBER, INCARNATION)).isTrue();
                    assertThat(letsIn(node, CLUSTER, MEMBER, INCARNATION + 1)).isFalse();
                    assertThat(letsIn(node, 0, MEMBER, INCARNATION)).isFalse();
                    assertThat(letsIn(node, CLUSTER, 3, INCARNATION)).isFalse();
                }
            }
            eventually(() -> !letsIn(node, CLUSTER, MEMBER, INCARNATION));
        }
    }

    @Test
    void aMemberThatHasShownAKeyIsNeverTakenForAnOldOneAgain() throws IOException {
        try (PeerNode node = node(1, "a", file, MEMBER);
                PeerNode upgraded = node(MEMBER, "b", SmallFile.NONE, 1L)) {
            PeerNode.introduce(node, upgraded);
            eventually(() -> node.control.isUp(MEMBER) && upgraded.control.isUp(1));
        }
        try (PeerNode restarted = node(1, "a", file, MEMBER);
                ServerSocket address = listen()) {
            restarted.network.members(memberAt(address));
            try (RawPeer impostor = RawPeer.accept(address).admit(MEMBER)) {
                assertThat(impostor.drain()).isZero();
            }
            assertThat(restarted.control.events).isEmpty();
            assertThat(letsIn(restarted, CLUSTER, MEMBER, INCARNATION)).isFalse();
        }
    }

    @Test
    void neitherTheIdOfAMemberNorItsPublicKeyIsEnough() throws IOException {
        try (PeerNode node = node(1, "a", file);
                PeerNode member = node(MEMBER, "a", SmallFile.NONE)) {
            PeerNode.introduce(node, member);
            eventually(() -> node.control.isUp(MEMBER));
            NodeKey ofMember = member.network.guard().known().ownKey();
            NodeKey other = NodeKey.random();
            assertThat(letsIn(node, ofMember.publicKey(), ofMember)).isTrue();
            assertThat(letsIn(node, ofMember.publicKey(), other)).isFalse();
            assertThat(letsIn(node, other.publicKey(), other)).isFalse();
            node.network.members(List.of());
            assertThat(letsIn(node, ofMember.publicKey(), ofMember)).isFalse();
        }
    }

    private static boolean letsIn(PeerNode node, NodeKey.Public shown, NodeKey owned) throws IOException {
        try (RawPeer peer = RawPeer.connect(node.port)) {
            byte[] hello = Handshake.encode(new Handshake.Hello(
                    1,
                    11,
                    Handshake.Purpose.CONTROL,
                    false,
                    new Handshake.Identity(CLUSTER, MEMBER, 1, 0),
                    new Handshake.Nonce(1, 2),
                    "test",
                    shown));
            peer.send(hello);
            byte[] challenge = peer.receive();
            byte[] secret =
                    owned.secretWith(node.network.guard().known().ownKey().publicKey());
            byte[] proof = Handshake.hmac(secret, Handshake.Side.CONNECTING, hello, challenge);
            peer.send(Handshake.encodeProof(Arrays.copyOf(proof, Proofs.SIZE)));
            byte[] answer = peer.receive();
            return !Handshake.isRefused(answer, 0, answer.length);
        }
    }

    @Test
    void aNewNodeJoinsAClusterOfOldMembersThroughAnUpgradedOne() throws IOException {
        try (PeerNode seed = node(3, "a", SmallFile.NONE, MEMBER);
                PeerNode node = node(1, "a", file);
                ServerSocket address = listen()) {
            node.network.contact("127.0.0.1", seed.port);
            eventually(() -> node.control.isUp(3));
            node.network.members(memberAt(address));
            try (RawPeer _ = RawPeer.accept(address).admit(MEMBER)) {
                eventually(() ->
                        node.control.isUp(MEMBER) || node.network.metrics().refusals(Refusal.KEYLESS) > 0);
                assertThat(letsIn(node, CLUSTER, MEMBER, INCARNATION)).isTrue();
            }
        }
    }

    @Test
    void anOldNodeThatJoinedElsewhereAfterTheUpgradeHasNoLink() throws IOException {
        try (PeerNode node = node(1, "a", file);
                ServerSocket address = listen()) {
            node.network.members(memberAt(address));
            try (RawPeer stranger = RawPeer.accept(address).admit(MEMBER)) {
                assertThat(stranger.drain()).isZero();
            }
            assertThat(letsIn(node, CLUSTER, MEMBER, INCARNATION)).isFalse();
        }
    }

    @Test
    void keysAreThoseOfRfc7748() {
        NodeKey alice = NodeKey.read(hex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"));
        assertThat(alice.publicKey())
                .isEqualTo(
                        NodeKey.Public.read(hex("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a")));
        assertThatThrownBy(() -> alice.secretWith(new NodeKey.Public(0, 0, 0, 0)))
                .isInstanceOf(FrameException.class);
    }

    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
    }
}
