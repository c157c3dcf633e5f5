package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.simulation.backup.RestoredNode;
import io.ringtail.simulation.backup.SimulatedBackups;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Backups are taken under load and faults, and restored to their ends and to moments within transactions. Each
 * transaction adds its name to keys of several types in two accounts, and each account has its own slot. So a restored
 * account is right if all its keys show the same beginning of the journal that the cluster has in the end.
 */
class RestoredMomentsTest {
    private static final long MILLI = 1_000_000;
    private static final int ACCOUNTS = 8;
    private static final int CLIENTS = 5;
    private static final int BACKUPS = 3;
    private static final int MOMENTS = 3;
    private static final int SCRIPT_REQUESTS_MAX = 6;
    private static final int QUEUE_LENGTH = 3;

    /** Such an element has a record of its own, and such a string is changed by patches. */
    private static final String LARGE_ELEMENT = "-".repeat(1100);

    private static final String LARGE_STRING = "-".repeat(4200);
    private static final Set<Fault.Kind> FAULTS = Set.of(
            Fault.Kind.CRASH,
            Fault.Kind.PARTITION,
            Fault.Kind.BREAK_LINKS,
            Fault.Kind.SLOW_LINK,
            Fault.Kind.SLOW_SENDER);

    enum Scene {
        SINGLE_NODE(1),
        THREE_NODES(3),
        FIVE_NODES(5),
        ONE_NODE_DIES(3),
        /** Entries take so long that the end of a backup finds them stored in part. */
        SLOW_LINKS(5),
        FAULTS(5),
        WITHOUT_LEADER(3),
        WITHOUT_LEADER_ONE_NODE_DIES(3);

        final int nodes;

        Scene(int nodes) {
            this.nodes = nodes;
        }

        boolean isSloppy() {
            return this == WITHOUT_LEADER || this == WITHOUT_LEADER_ONE_NODE_DIES;
        }

        boolean losesNode() {
            return this == ONE_NODE_DIES || this == WITHOUT_LEADER_ONE_NODE_DIES;
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyMomentHasWholeTransactions(Scene scene) throws IOException {
        long first = Long.getLong("ringtail.seed", 3);
        for (long seed = first; seed < first + Long.getLong("ringtail.restores", 1); seed++) {
            try (Run run = new Run(seed, scene, Set.of())) {
                run.check();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "WITHOUT_LEADER"})
    void cutByRecordsIsFound(Scene scene) {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 20; seed++) {
                        try (Run run = new Run(seed, scene, Set.of(Flaw.RESTORE_CUTS_BY_RECORD))) {
                            run.check();
                        }
                    }
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("restored to");
    }

    @Test
    void noBackupReachesAcrossAMemberThatCameAndWent() throws IOException {
        try (Run run = new Run(1, Scene.THREE_NODES, Set.of())) {
            run.backups.take();
            run.cluster.suffer(new Fault(0, Fault.Kind.JOIN, 0, 0, 0, 0));
            run.passUntil(run.cluster::isReady);
            run.cluster.suffer(new Fault(0, Fault.Kind.LEAVE, 3, 3, 0, 0));
            run.passUntil(() -> run.cluster.isGone(3));
            run.backups.take();
            run.backups.take();

            assertThat(run.backups.all())
                    .map(backup -> backup.throughMillis() > backup.fromMillis())
                    .containsExactly(false, true, false);
        }
    }

    @Test
    void scriptThatOutlastsTheGraceOfTombstonesStillChangesALargeString() {
        try (Run run = new Run(1, Scene.THREE_NODES, Set.of())) {
            var _ = run.insist("SET text " + LARGE_STRING);
            var _ = run.insist(Requests.longScript(Set.of("text"), List.of("APPEND text more"), 3000));

            assertThat(run.insist("GET text")).isEqualTo(LARGE_STRING + "more");
        }
    }

    @Test
    void nodeThatHasLostPowerDoesNotStandInForOneThatIsDown() {
        try (Run run = new Run(1, Scene.THREE_NODES, Set.of())) {
            var _ = run.insist("SET key value");
            run.cluster.suffer(new Fault(0, Fault.Kind.CRASH, 0, 0, 60_000 * MILLI, 0));
            run.cluster.suffer(new Fault(0, Fault.Kind.POWER_LOSS, 1, 1, MILLI, 0));
            run.passUntil(() -> run.cluster.serving().size() == 2);

            assertThatThrownBy(run.backups::take).hasMessageContaining("catching up");
        }
    }

    private static final class Run implements AutoCloseable {
        private final Scene scene;
        private final SimulatedWorld world;
        private final RandomGenerator random;
        private final SimulatedCluster cluster;
        private final Connections connections;
        private final Pacing pacing;
        private final SimulatedBackups backups;

        /** By the name of a transaction, the latest clock when it was acknowledged. */
        private final Map<String, Long> acknowledgedMillis = new HashMap<>();

        private int transactionCount;

        Run(long seed, Scene scene, Set<Flaw> flaws) {
            System.out.println(scene + " with -Dringtail.seed=" + seed);
            this.scene = scene;
            world = new SimulatedWorld(seed);
            random = world.newRandom();
            Keyspace keyspace = new Keyspace("", 3, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, scene.isSloppy());
            cluster = new SimulatedCluster(
                    world,
                    new RunningNodeFactory(),
                    SimulationOptions.DEFAULT,
                    List.of(keyspace),
                    List.of(),
                    2,
                    Mending.HINTS_AND_REPAIR,
                    new Deployment(random, SyncPolicy.EVERYSEC, List.of()));
            connections = new Connections(world, cluster);
            pacing = new Pacing(world, cluster, connections);
            backups = new SimulatedBackups(world, cluster::node, flaws);
            cluster.start(scene.nodes, seed % 2 == 0 ? 400 : 0);
            passUntil(cluster::isReady);
        }

        void check() throws IOException {
            var _ = insist(forAllAccounts("SET #text " + LARGE_STRING));
            backUpUnderLoad();
            List<List<String>> journals = Stream.of(insist(forAllAccounts("LRANGE #journal 0 -1;ECHO ,"))
                            .split(",", -1))
                    .map(text -> words(text.strip()))
                    .toList();
            for (Backup backup : backups.all()) {
                Set<Long> moments = new TreeSet<>(List.of(backup.fromMillis(), backup.throughMillis()));
                random.longs(MOMENTS, backup.fromMillis(), backup.throughMillis() + 1)
                        .forEach(moments::add);
                for (long millis : scene == Scene.SLOW_LINKS ? Set.of(backup.throughMillis()) : moments) {
                    try (RestoredNode restored = backups.restore(backup, millis)) {
                        checkMoment(restored, millis, journals);
                    }
                }
            }
        }

        private void backUpUnderLoad() throws IOException {
            for (int client = 0; client < CLIENTS; client++) {
                pacing.repeat(500, () -> random.nextLong(40 * MILLI), this::transact);
            }
            for (int node = 0; scene == Scene.SLOW_LINKS && node < scene.nodes; node++) {
                // This outlasts the backups. Over quick links the data grow faster than so many backups copy them.
                cluster.suffer(new Fault(0, Fault.Kind.SLOW_SENDER, node, node, 25_000 * MILLI, 80 * MILLI));
            }
            if (scene == Scene.FAULTS) {
                FaultPlan.draw(random, scene.nodes, 0, 2000 * MILLI, FAULTS)
                        .forEach(fault -> world.after(fault.atNanos(), () -> cluster.suffer(fault)));
            }
            for (int i = 0; i < (scene == Scene.SLOW_LINKS ? 3 * BACKUPS : BACKUPS); i++) {
                pass(100 + random.nextInt(200));
                if (scene == Scene.WITHOUT_LEADER_ONE_NODE_DIES && i == 1) {
                    // Without a leader, a death within a transaction leaves half of it in the cluster itself.
                    pass(300);
                    pacing.stop();
                    passUntil(connections::areIdle);
                }
                if (scene.losesNode() && i == 1) {
                    cluster.suffer(new Fault(0, Fault.Kind.CRASH, random.nextInt(scene.nodes), 0, 3000 * MILLI, 0));
                }
                try {
                    backups.take();
                } catch (IOException e) {
                    if (scene != Scene.FAULTS) {
                        throw e;
                    }
                }
            }
            pacing.stop();
            passUntil(connections::areIdle);
            System.out.println(acknowledgedMillis.size() + " transactions, "
                    + backups.all().size() + " backups");
        }

        private void transact(Connections.Connection connection, Runnable then) {
            int one = random.nextInt(ACCOUNTS);
            // Without a leader only a transaction of one slot is atomic.
            int other = scene.isSloppy() || random.nextInt(3) == 0 ? one : random.nextInt(ACCOUNTS);
            String name = "" + one + other + ":" + transactionCount++;
            List<String> requests = new ArrayList<>();
            // A small transaction is one entry, and a large one goes in chunks.
            boolean isLarge = isLarge(name);
            IntStream.of(one, other)
                    .distinct()
                    .mapToObj(account -> "{" + account + "}")
                    .forEach(tag -> {
                        if (isLarge) {
                            requests.add("LTRIM " + tag + "queue -" + (QUEUE_LENGTH - 1) + " -1");
                            requests.add("SADD " + tag + "set " + name);
                            requests.add("RPUSH " + tag + "queue " + name + LARGE_ELEMENT);
                        }
                        requests.add("APPEND " + tag + "text " + name);
                        requests.add("RPUSH " + tag + "journal " + name);
                        if (isLarge) {
                            requests.add("COPY " + tag + "journal " + tag + "copy REPLACE");
                        }
                    });
            // A script with more requests would take seconds of simulated time.
            String lines = requests.size() > SCRIPT_REQUESTS_MAX || random.nextBoolean()
                    ? Requests.transaction(requests.toArray(String[]::new))
                    : Requests.longScript(Requests.keys(String.join(";", requests), "{"), requests, 0);
            Consumer<Result> noted = result -> {
                if (result.isAnswered()) {
                    // A backup moves the hybrid clocks to the end of a millisecond.
                    acknowledgedMillis.put(name, latestClockMillis() + 1);
                }
            };
            connection.sendLast(List.of(new Connections.Command(lines, noted)), then);
        }

        private static boolean isLarge(String name) {
            return name.charAt(name.length() - 1) % 2 == 0;
        }

        private long latestClockMillis() {
            return world.machines().stream()
                    .mapToLong(machine -> machine.clock().millis())
                    .max()
                    .orElseThrow();
        }

        private void checkMoment(RestoredNode restored, long millis, List<List<String>> journals) {
            String where = "seed " + world.seed() + " restored to " + millis;
            List<List<String>> found = new ArrayList<>();
            for (int account = 0; account < ACCOUNTS; account++) {
                String tag = "{" + account + "}";
                UnaryOperator<String> ask = line ->
                        Result.text(restored.ask(words(line.replace("#", tag)))).replace("-", "");
                List<String> journal = words(ask.apply("LRANGE #journal 0 -1"));
                List<String> large = journal.stream().filter(Run::isLarge).toList();
                assertThat(journal)
                        .as(where)
                        .isEqualTo(journals.get(account).stream()
                                .limit(journal.size())
                                .toList());
                assertThat(ask.apply("GET #text")).as(where).isEqualTo(String.join("", journal));
                assertThat(ask.apply("SCARD #set")).as(where).isEqualTo("" + large.size());
                assertThat(words(ask.apply("SMEMBERS #set"))).as(where).hasSameElementsAs(large);
                assertThat(words(ask.apply("LRANGE #queue 0 -1")))
                        .as(where)
                        .isEqualTo(large.subList(Math.max(0, large.size() - QUEUE_LENGTH), large.size()));
                assertThat(words(ask.apply("LRANGE #copy 0 -1")))
                        .as(where)
                        .isEqualTo(journal.subList(0, large.isEmpty() ? 0 : journal.indexOf(large.getLast()) + 1));
                found.add(journal);
            }
            Set<String> due = new TreeSet<>(acknowledgedMillis.keySet());
            due.removeIf(name -> acknowledgedMillis.get(name) > millis);
            found.forEach(due::addAll);
            assertThat(due)
                    .as(where)
                    .allMatch(
                            name -> name.chars()
                                    .limit(2)
                                    .allMatch(digit -> found.get(digit - '0').contains(name)),
                            "in both accounts");
        }

        private static List<String> words(String text) {
            return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
        }

        private static String forAllAccounts(String lines) {
            return Requests.transaction(IntStream.range(0, ACCOUNTS)
                    .mapToObj(account -> lines.replace("#", "{" + account + "}"))
                    .toArray(String[]::new));
        }

        private String insist(String lines) {
            CompletableFuture<Result> result = new CompletableFuture<>();
            pacing.insist(() -> new Connections.Command(lines, _ -> {}), result::complete);
            passUntil(result::isDone);
            return result.join().text();
        }

        private void pass(long millis) {
            world.runUntil(world.nowNanos() + millis * MILLI);
        }

        void passUntil(BooleanSupplier condition) {
            for (int step = 0; !condition.getAsBoolean(); step++) {
                assertThat(step).as("steps of waiting").isLessThan(3000);
                pass(10);
            }
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
