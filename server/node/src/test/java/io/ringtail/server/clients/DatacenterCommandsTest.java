package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.data.Recycling;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import io.ringtail.server.status.Status;
import io.ringtail.server.status.StatusScreen;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code RT.DATACENTER} and homes, over real sockets. The nodes 0 and 1 are in dc1, and 2 and 3 in dc2. */
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DatacenterCommandsTest {
    private static final int NODES = 4;
    private static final int KEYS = 40;
    private static final String PASSWORD = "a-password-that-is-long-enough";

    private final Path directory;
    private final LocalCluster cluster;
    private String protection = "requirepass";

    DatacenterCommandsTest(@TempDir Path directory) {
        this.directory = directory;
        cluster = new LocalCluster(directory);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aDatacenterIsAddedBecomesAHomeAndIsRemoved() throws IOException {
        cluster.add(settings(0, "2"));
        cluster.add(settings(1, "2"));
        awaitSettled(2);
        assertThat(ask(0, "RT.KEYSPACE SET near: replication-factor 2")).isEqualTo("OK");
        write();
        assertThat(askInVain("ADD dc2 REPLICAS 1 EXCEPT near: DRYRUN"))
                .contains(
                        "'': replication-factor 2 becomes dc1:2,dc2:1.",
                        "'near:': replication-factor 2 becomes dc1:2.");
        assertThat(ask(0, "RT.DATACENTER ADD dc2 EXCEPT near:")).contains("No node is in dc2 yet");
        assertThat(ask(0, "RT.STATUS")).contains("Data center dc2 is being added");
        cluster.add(settings(2, "2"));
        cluster.add(settings(3, "2"));
        awaitSettled(NODES);
        assertThat(ask(2, "RT.KEYSPACE")).contains("replication-factor dc1:2,dc2:2 ", "replication-factor dc1:2 ");

        refusesMistakes();
        keepsLeadersAtHome();

        assertThat(askInVain("REMOVE dc2 DRYRUN"))
                .contains("dc1:2,dc2:2 becomes dc1:2.", "'near:': replication-factor dc1:2 stays", cluster.id(3));
        assertThat(ask(0, "RT.DATACENTER REMOVE dc2")).contains("Leaving: ");
        awaitSettled(2);
        assertThat(ask(0, "RT.KEYSPACE")).doesNotContain("dc2");
        assertAllKeysAt(1);
        awaitFenced(2);
    }

    private void refusesMistakes() {
        assertThat(askInVain("LOSE dc2")).startsWith("-ERR dc2 is not lost");
        assertThat(askInVain("LOSE dc2 PARTIAL")).startsWith("-ERR dc2 is not lost");
        assertThat(askInVain("LOSE dc1")).startsWith("-ERR this node is in dc1");
        assertThat(askInVain("LOSE dc9")).isEqualTo("-ERR no node is in data center dc9");
        assertThat(askInVain("REMOVE dc9")).isEqualTo("-ERR there is no data center 'dc9'");
        assertThat(askInVain("REMOVE dc1")).startsWith("-ERR the keyspace \"near:\" has all its replicas in 'dc1'");
        assertThat(askInVain("ADD dc3 EXCEPT none:")).isEqualTo("-ERR there is no keyspace 'none:'");
        assertThat(askInVain("ADD dc3 REPLICAS 0")).startsWith("-ERR REPLICAS is 1 to");
        assertThat(askInVain("ADD dc3 REPLICAS 15")).startsWith("-ERR").doesNotContain("internal");
        for (String words : List.of("ADD dc3,dc4", "ADD dc:3", "LOSE dc2,", "REMOVE ")) {
            assertThat(askInVain(words)).as(words).contains("cannot be the name");
        }
        for (String words : List.of("DROP dc2", "ADD dc3 PARTIAL", "ADD dc3 REPLICAS", "REMOVE dc2 EXCEPT near:")) {
            assertThat(askInVain(words)).as(words).isEqualTo("-ERR syntax error");
        }
    }

    private void keepsLeadersAtHome() {
        assertThat(ask(0, "RT.KEYSPACE SET far: home dc2,dc1")).isEqualTo("OK");
        assertThat(ask(0, "RT.KEYSPACE")).contains("home dc2,dc1");
        cluster.await(
                "leaders in dc2", () -> IntStream.range(0, KEYS).allMatch(i -> cluster.leaderOf("far:" + i) >= 2));
        assertThat(ask(0, "RT.STATUS")).doesNotContain("away from");
        assertThat(ask(0, "RT.KEYSPACE SET near: home dc2")).isEqualTo("OK");
        awaitReply(0, "RT.STATUS", "Leaders are away from their home dc2: 'near:'");
        assertThat(ask(0, "RT.KEYSPACE SET near: home ")).isEqualTo("OK");
        assertThat(ask(0, "SET far:1 kept")).isEqualTo("OK");

        assertThat(ask(0, "RT.KEYSPACE DEL far:")).isEqualTo("OK");
        awaitSettled(NODES);
        assertThat(ask(0, "RT.KEYSPACE")).doesNotContain("far:", "home");
        assertThat(ask(3, "GET far:1")).isEqualTo("kept");
    }

    /** Node 2 returns while it runs, and node 3 after a restart. Neither can hear of the loss from the other. */
    @ParameterizedTest
    @CsvSource({"requirepass,true", "requirepass,false", "cluster-secret,true", "cluster-secret,false"})
    void theSideThatWasCutOffIsFenced(String setting, boolean isStillListed) throws IOException {
        protection = setting;
        startBoth();
        if (isStillListed) {
            assertThat(ask(0, "RT.TRANSFERS PAUSE")).isEqualTo("OK");
        }
        for (int node = 2; node < NODES; node++) {
            assertThat(ask(node, "DEBUG PEER CUT " + cluster.id(0))).isEqualTo("OK");
            assertThat(ask(node, "DEBUG PEER CUT " + cluster.id(1))).isEqualTo("OK");
        }
        awaitSecondDatacenterDown();
        awaitReply(0, "RT.DATACENTER LOSE dc2 DRYRUN", "no write at QUORUM or EACH_QUORUM");
        assertThat(StatusScreen.of(Status.parse(ask(0, "RT.STATUS"))))
                .contains("'ringtail datacenter lose dc2'")
                .containsPattern("data center dc2 +0/2 +all keyspaces would go on after")
                .doesNotContain("ringtail recover");
        assertThat(ask(0, "RT.DATACENTER LOSE dc2")).contains("Shut out: ", cluster.id(2), cluster.id(3));
        assertAllKeysAt(1);
        if (isStillListed) {
            assertThat(ask(0, "RT.STATUS")).contains("Nodes are lost");
        } else {
            awaitSettled(2);
        }

        cluster.stop(3);
        assertThat(Recycling.emptyIfRemoved(directory.resolve("node3"))).isFalse();
        assertThat(ask(2, "DEBUG PEER HEAL ALL")).isEqualTo("OK");
        awaitFenced(2);
        cluster.stop(2);
        cluster.startAgain(3, settings(3, "dc1:2,dc2:2"));
        awaitFenced(3);
        cluster.stop(3);
        assertThat(cluster.node(0).ring().topology().members()).hasSize(isStillListed ? NODES : 2);
        assertThat(Recycling.emptyIfRemoved(directory.resolve("node2"))).isTrue();
        assertThat(Recycling.emptyIfRemoved(directory.resolve("node3"))).isTrue();
        assertAllKeysAt(0);
    }

    @Test
    void twoSurvivorsRecoverTogetherAndGiveUpNothingUnasked() throws IOException {
        startBoth();
        assertThat(ask(0, "RT.KEYSPACE SET far: replication-factor dc2:2")).isEqualTo("OK");
        awaitSettled(NODES);
        cluster.stop(2);
        cluster.stop(3);
        awaitSecondDatacenterDown();
        assertThat(ask(0, "DEBUG PEER CUT ALL")).isEqualTo("OK");
        awaitReply(0, "RT.DATACENTER LOSE dc2 DRYRUN", "Refused: all survivors are needed");
        assertThat(askInVain("LOSE dc2"))
                .startsWith("-ERR all survivors are needed")
                .contains(cluster.id(1));

        assertThat(ask(0, "DEBUG PEER HEAL ALL")).isEqualTo("OK");
        awaitReply(0, "RT.DATACENTER LOSE dc2 DRYRUN", "Refused: no survivor has");
        assertThat(askInVain("LOSE dc2")).startsWith("-ERR no survivor has 100 % of the keys of keyspace 'far:'");
        assertThat(askInVain("REMOVE dc2")).startsWith("-ERR too many nodes of dc2 are down");
        assertThat(askInVain("LOSE dc2 PARTIAL DRYRUN")).contains("Keyspace '':", "Keyspace 'far:':");
        assertThat(ask(0, "RT.RECOVER")).startsWith("-ERR no survivor has");

        assertThat(ask(0, "RT.RECOVER PARTIAL")).contains("Kept: all other nodes");
        awaitSettled(2);
        assertAllKeysAt(1);
        awaitReply(1, "SET far:1 anew", "OK");
    }

    private String[] settings(int node, String factor) {
        return new String[] {
            "datacenter",
            node < 2 ? "dc1" : "dc2",
            "replication-factor",
            factor,
            "partitions",
            "16",
            protection,
            PASSWORD
        };
    }

    private void startBoth() throws IOException {
        for (int node = 0; node < NODES; node++) {
            cluster.add(settings(node, "dc1:2,dc2:2"));
        }
        awaitSettled(NODES);
        write();
    }

    private void write() {
        for (int i = 0; i < KEYS; i++) {
            awaitReply(0, "SET key" + i + " value" + i, "OK");
        }
    }

    private void assertAllKeysAt(int node) {
        for (int i = 0; i < KEYS; i++) {
            awaitReply(node, "SET {key" + i + "}probe 1", "OK");
            assertThat(ask(node, "GET key" + i)).isEqualTo("value" + i);
        }
    }

    private void awaitSettled(int members) {
        for (int i = 0; i < members; i++) {
            ClusterNode node = cluster.node(i);
            cluster.await(
                    members + " members",
                    () -> node.isMember() && node.ring().topology().members().size() == members);
            awaitReply(i, "RT.TRANSFERS", "state settled");
        }
    }

    private void awaitSecondDatacenterDown() {
        awaitReply(0, "RT.STATUS", "Data center dc2 is down");
        awaitReply(1, "RT.STATUS", "Data center dc2 is down");
    }

    private void awaitFenced(int node) {
        awaitReply(node, "GET key0", "-CLUSTERDOWN this node is not a member of its cluster any more");
        assertThat(ask(node, "SET key0 stale")).startsWith("-CLUSTERDOWN");
    }

    private void awaitReply(int node, String command, String part) {
        await().pollDelay(Duration.ZERO)
                .atMost(Patience.LIMIT)
                .untilAsserted(() -> assertThat(ask(node, command)).contains(part));
    }

    /** Sends {@code RT.DATACENTER}, and checks that it changes nothing. */
    private String askInVain(String words) {
        Topology before = cluster.node(0).ring().topology();
        String reply = ask(0, "RT.DATACENTER " + words);
        Topology after = cluster.node(0).ring().topology();
        assertThat(after.keyspaces()).as(words).isEqualTo(before.keyspaces());
        assertThat(after.transition().departures()).as(words).isEmpty();
        return reply;
    }

    private String ask(int node, String command) {
        try (WireClient client = new WireClient(cluster.port(node))) {
            if (protection.equals("requirepass")) {
                assertThat(client.text("AUTH", PASSWORD)).isEqualTo("OK");
            }
            return text(client.call(command.split(" ", -1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(Reply reply) {
        return reply instanceof Reply.Array array
                ? array.elements().stream().map(DatacenterCommandsTest::text).collect(Collectors.joining(" "))
                : WireClient.text(reply);
    }
}
