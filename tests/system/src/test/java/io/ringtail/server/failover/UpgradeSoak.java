package io.ringtail.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.local.FreePorts;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.SafeEncoder;

/**
 * Upgrades a running cluster of a released program to this one, node by node and under load, as {@code
 * docs/upgrading.md} describes it. Nothing is lost or done in half. Clients of the other nodes get no error, but for
 * one {@code TIMEOUT} when a node of 0.1.0 stops.
 *
 * <p>{@code ./ringtail soak upgrade} builds the releases and runs this class. The suite has {@link RollingUpgradeTest}
 * instead, which needs no other program.
 */
final class UpgradeSoak {
    private static final int NODES = 3;
    private static final int REGROUPED_NODES = 5;
    private static final int SPREAD_KEYS = 2000;
    private static final int ROUNDS_PER_PHASE = 300;

    @TempDir
    Path directory;

    private final int[] ports = FreePorts.several(REGROUPED_NODES);
    private final int[] nodePorts = FreePorts.several(REGROUPED_NODES);
    private final ServerProcess[] servers = new ServerProcess[REGROUPED_NODES];
    private final List<Ledger> ledgers = new ArrayList<>();
    private String password = "";

    static Stream<Arguments> releases() {
        return Stream.of(System.getProperty("ringtail.releases", "").split(":", -1))
                .flatMap(checkout -> Stream.of(Arguments.of(checkout, ""), Arguments.of(checkout, "a-password")));
    }

    @AfterEach
    void stop() {
        try {
            ledgers.forEach(Ledger::close);
        } finally {
            Stream.of(servers).filter(Objects::nonNull).forEach(ServerProcess::close);
        }
    }

    @ParameterizedTest(name = "{0}, requirepass ''{1}''")
    @MethodSource("releases")
    void nodesAreUpgradedOneByOneUnderLoad(Path checkout, String requirepass) throws IOException {
        password = requirepass;
        for (int node = 0; node < NODES; node++) {
            servers[node] = ServerProcess.launchFrom(checkout, ports[node], data(node), options(node));
        }
        awaitWhole(NODES);
        Ledger.Program released = hasLists() ? Ledger.Program.WITH_LEADERS : Ledger.Program.WITHOUT_LEADERS;

        for (int node = 0; node < NODES; node++) {
            int upgraded = node;
            List<Ledger> load = startLoad(IntStream.range(0, NODES).filter(other -> other != upgraded), released);
            assertThat(servers[node].terminate()).isZero();
            goOn(load);
            startThisProgram(node);
            awaitWhole(NODES);
            if (node == 0 && readsThisLog(checkout)) {
                stepBackAndForth(checkout, load);
            }
            finish(load, "node " + node + " is upgraded");
        }

        await("what only this version can do").atMost(Patience.LIMIT).until(this::hasLists);
        List<Ledger> load = startLoad(IntStream.range(0, NODES), Ledger.Program.WITH_LEADERS);
        startThisProgram(NODES);
        awaitWhole(NODES + 1);
        finish(load, "a new node joins");

        for (int node = 0; node <= NODES; node++) {
            try (Jedis client = connect(node)) {
                ledgers.forEach(ledger -> ledger.check(client));
            }
        }
        assertRefusedBy(checkout);
    }

    /** With more nodes than replicas, data have to move. The last release stands for all. */
    @Test
    void fiveUpgradedNodesAreRegroupedUnderLoad() throws IOException {
        Path checkout =
                Path.of(List.of(System.getProperty("ringtail.releases", "").split(":", -1))
                        .getLast());
        for (int node = 0; node < REGROUPED_NODES; node++) {
            servers[node] = ServerProcess.launchFrom(checkout, ports[node], data(node), options(node));
        }
        awaitWhole(REGROUPED_NODES);
        try (Jedis client = connect(0)) {
            IntStream.range(0, SPREAD_KEYS).forEach(key -> client.set("spread" + key, "value" + key));
        }
        Ledger.Program released = hasLists() ? Ledger.Program.WITH_LEADERS : Ledger.Program.WITHOUT_LEADERS;
        for (int node = 0; node < REGROUPED_NODES; node++) {
            List<Ledger> load = startLoad(IntStream.of((node + 1) % REGROUPED_NODES), released);
            assertThat(servers[node].terminate()).isZero();
            startThisProgram(node);
            awaitWhole(REGROUPED_NODES);
            finish(load, "node " + node + " is upgraded");
        }

        String offer = "RT.REGROUP moves the data";
        await("the offer").atMost(Patience.LIMIT).until(() -> ask("RT.STATUS").contains(offer));
        List<Ledger> load = startLoad(IntStream.range(0, REGROUPED_NODES), Ledger.Program.WITH_LEADERS);
        assertThat(ask("RT.REGROUP")).isEqualTo("OK");
        await("the moves")
                .atMost(Patience.LIMIT)
                .until(() -> ask("RT.TRANSFERS").contains("settled"));
        finish(load, "the cluster is regrouped");

        // The command itself may be among the slow ones that the status lists.
        assertThat(ask("RT.STATUS")).doesNotContain(offer);
        try (Jedis client = connect(0)) {
            ledgers.forEach(ledger -> ledger.check(client));
            assertThat(IntStream.range(0, SPREAD_KEYS))
                    .allMatch(key -> ("value" + key).equals(client.get("spread" + key)));
        }
    }

    private String ask(String command) {
        try (Jedis client = connect(0)) {
            return String.valueOf(SafeEncoder.encodeObject(client.sendCommand(() -> SafeEncoder.encode(command))));
        }
    }

    /** The programs before 0.3.0 call themselves 0.1.0, and have older formats of the log. */
    private static boolean readsThisLog(Path checkout) throws IOException {
        return !Files.readString(checkout.resolve("pom.xml")).contains("<version>0.1.0-SNAPSHOT");
    }

    /** The other members still run the released program. */
    private void stepBackAndForth(Path checkout, List<Ledger> load) throws IOException {
        goOn(load);
        assertThat(servers[0].terminate()).isZero();
        servers[0] = ServerProcess.launchFrom(checkout, ports[0], data(0), options(0));
        awaitWhole(NODES);
        goOn(load);
        assertThat(servers[0].terminate()).isZero();
        startThisProgram(0);
        awaitWhole(NODES);
    }

    private void assertRefusedBy(Path checkout) throws IOException {
        assertThat(servers[0].terminate()).isZero();
        servers[0] = ServerProcess.launchFrom(checkout, ports[0], data(0), options(0));
        await("a refusal")
                .atMost(Patience.LIMIT)
                .untilAsserted(() -> assertThat(servers[0].output()).anyMatch(line -> line.contains("of RMAN")));
    }

    private List<Ledger> startLoad(IntStream nodes, Ledger.Program program) {
        List<Ledger> load = new ArrayList<>();
        nodes.forEach(node -> load.add(new Ledger("ledger" + (ledgers.size() + load.size()), connect(node), program)));
        ledgers.addAll(load);
        goOn(load);
        return load;
    }

    private static void goOn(List<Ledger> load) {
        load.forEach(ledger -> ledger.awaitMore(ROUNDS_PER_PHASE));
    }

    private static void finish(List<Ledger> load, String phase) {
        goOn(load);
        load.forEach(Ledger::close);
        System.out.println(phase + ": " + load.stream().mapToInt(Ledger::rounds).sum() + " rounds of commands");
    }

    private void startThisProgram(int node) throws IOException {
        servers[node] = ServerProcess.launchAt(ports[node], Map.of(), List.of(), data(node), options(node));
    }

    private Path data(int node) {
        return directory.resolve("node-" + node);
    }

    private String[] options(int node) {
        List<String> options = new ArrayList<>(
                List.of("--node-port", "" + nodePorts[node], "--memory-limit", "128mb", "--partitions", "128"));
        if (node > 0) {
            options.addAll(List.of("--join", "127.0.0.1:" + nodePorts[0]));
        }
        if (!password.isEmpty()) {
            options.addAll(List.of("--requirepass", password));
        }
        return options.toArray(String[]::new);
    }

    private Jedis connect(int node) {
        return new Jedis(
                new HostAndPort("127.0.0.1", ports[node]),
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .password(password.isEmpty() ? null : password)
                        .timeoutMillis((int) Patience.LIMIT.toMillis())
                        .build());
    }

    private boolean hasLists() {
        try (Jedis client = connect(0)) {
            return client.rpush("probe", "element") > 0;
        } catch (JedisException unknownOrRefused) {
            return false;
        }
    }

    /** Waits for what the manual has an operator wait for before the next node is stopped. */
    private void awaitWhole(int members) {
        for (int node = 0; node < members; node++) {
            int asked = node;
            await("node " + node + " in a whole cluster")
                    .atMost(Patience.LIMIT)
                    .ignoreExceptionsInstanceOf(JedisException.class)
                    .untilAsserted(() -> {
                        assertThat(servers[asked].output()).anyMatch(line -> line.startsWith("Ready."));
                        try (Jedis client = connect(asked)) {
                            assertThat(client.clusterNodes().lines()).hasSize(members);
                            assertThat(client.info("cluster").lines())
                                    .as("of a node that said %s", servers[asked].output())
                                    .contains(
                                            "cluster_members_down:0", "cluster_partitions_moving:0", "hints_waiting:0");
                        }
                    });
        }
    }
}
