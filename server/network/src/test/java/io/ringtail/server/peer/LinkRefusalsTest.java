package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.message.ProtocolVersion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Nodes that are older than their cluster, and what is logged of links that do not come about. */
class LinkRefusalsTest {
    private static final long CLUSTER = 77;
    private static final int REACHED = ProtocolVersion.TREES;

    private static Handshake.Hello helloOfOldMember(long nodeId) {
        Handshake.Hello hello = RawPeer.hello(nodeId);
        Handshake.Identity identity = new Handshake.Identity(CLUSTER, nodeId, 1, System.currentTimeMillis());
        return new Handshake.Hello(1, 7, hello.purpose(), false, identity, hello.nonce(), "test", null);
    }

    @Test
    void olderMemberIsRefusedEachTimeAndLoggedOnce() throws IOException {
        try (LogLines log = new LogLines();
                PeerNode node = new PeerNode(0x7101, 1)) {
            node.network.clusterId(CLUSTER);
            node.network.versions(() -> REACHED, (_, _, _) -> {});

            for (int attempt = 0; attempt < 3; attempt++) {
                try (RawPeer old = RawPeer.connect(node.port)) {
                    old.send(Handshake.encode(helloOfOldMember(0x7102)));
                    assertThat(old.refusal()).isEqualTo(Refusal.VERSION.code());
                }
            }

            assertThat(log.warnings())
                    .filteredOn(line -> line.contains("000000007102"))
                    .singleElement()
                    .asString()
                    .endsWith("(it speaks 1 to 7, this node 11 to " + ProtocolVersion.NEWEST + "): upgrade that node");
        }
    }

    @Test
    void handshakeTellsWhatTheClusterHasReached() {
        List<String> heard = new CopyOnWriteArrayList<>();
        try (PeerNode knowing = new PeerNode(1, 1);
                PeerNode learning = new PeerNode(2, 1)) {
            knowing.network.clusterId(CLUSTER);
            knowing.network.versions(() -> REACHED, (_, _, _) -> {});
            learning.network.versions(
                    () -> 1, (cluster, node, oldest) -> heard.add(cluster + " " + node + " " + oldest));

            PeerNode.introduce(knowing, learning);

            await().until(() -> heard.contains(CLUSTER + " 1 " + REACHED));
        }
    }
}
