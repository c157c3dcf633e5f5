package io.ringtail.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes with one configuration, under crashes, cuts and lost messages. Each history comes from its seed. */
@Execution(ExecutionMode.CONCURRENT)
class BootstrapTest {
    private static SimulatedNodes configuredAlike(long seed, int count, int expected) {
        SimulatedNodes world = new SimulatedNodes(seed);
        for (int i = 1; i <= count; i++) {
            world.node(i).joining(IntStream.rangeClosed(1, count).toArray()).bootstrapExpect = expected;
        }
        return world;
    }

    /** Nodes start in any order and at one moment, crash and are cut apart. Then all is mended. */
    private static void suffer(SimulatedNodes world) {
        Random random = world.random;
        int count = world.nodes.size();
        world.breaksPerThousand = random.nextInt(100);
        for (int step = 0; step < 60; step++) {
            SimulatedNodes.Node node = world.node(1 + random.nextInt(count));
            int choice = random.nextInt(10);
            if (choice < 5 && !node.isUp()) {
                node.start();
            } else if (choice == 5 && node.isUp()) {
                node.crash();
            } else if (choice == 6) {
                world.heal();
            } else if (choice == 7) {
                int border = 1 + random.nextInt(count - 1);
                IntStream.rangeClosed(1, border)
                        .forEach(one ->
                                IntStream.rangeClosed(border + 1, count).forEach(other -> world.cut(one, other)));
            }
            world.runMillis(random.nextBoolean() ? 0 : random.nextInt(600));
        }
        world.heal();
        world.breaksPerThousand = 0;
        world.nodes.values().stream().filter(node -> !node.isUp()).forEach(SimulatedNodes.Node::start);
        world.runMillis(30_000);
    }

    private static Set<Long> clusters(SimulatedNodes world) {
        return world.decided.keySet().stream()
                .map(SimulatedNodes.Epoch::clusterId)
                .collect(Collectors.toSet());
    }

    private static Topology topology(SimulatedNodes.Node node) {
        return Objects.requireNonNull(node.up().ring(), "the node is no member").topology();
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "5, 3", "6, 3", "2, 1"})
    void emptyNodesFormOneClusterWhateverBefallsThem(int count, int expected) {
        for (long seed = 0; seed < 100; seed++) {
            SimulatedNodes world = configuredAlike(seed, count, expected);
            suffer(world);
            assertThat(world.violations).as("seed %d", seed).isEmpty();
            assertThat(clusters(world)).as("seed %d", seed).hasSize(1);
            assertThat(world.decided.values())
                    .as("seed %d", seed)
                    .allMatch(each -> each.members().size() >= expected);
            assertThat(world.nodes.values())
                    .as("seed %d", seed)
                    .allMatch(node -> topology(node).members().size() == count);
        }
    }

    @Test
    void tooFewNodesWait() {
        SimulatedNodes world = configuredAlike(1, 3, 3);
        world.node(1).start();
        world.node(2).start();
        world.runMillis(60_000);
        assertThat(clusters(world)).isEmpty();
        assertThat(world.node(1).up().bootstrapProgress()).isEqualTo(new Bootstrap.Progress(2, 3));
    }

    @Test
    void nodeThatReturnsEmptySucceedsTheMemberOfItsName() {
        SimulatedNodes world = started(configuredAlike(2, 3, 3));
        world.nodes.values().forEach(SimulatedNodes.Node::write);
        long lost = world.node(2).id;
        long successor = world.node(2).emptied().start().id;
        world.runMillis(20_000);
        assertThat(clusters(world)).hasSize(1);
        assertThat(topology(world.node(2)).transition().departures())
                .containsExactly(new Transition.Departure(lost, successor));
    }

    @Test
    void emptyNodesBeginNoClusterWhileAMemberAnswers() {
        SimulatedNodes world = started(configuredAlike(3, 5, 3));
        world.nodes.values().forEach(SimulatedNodes.Node::write);
        IntStream.rangeClosed(1, 3)
                .mapToObj(i -> world.node(i).emptied())
                .toList()
                .forEach(SimulatedNodes.Node::start);
        world.runMillis(60_000);
        assertThat(clusters(world)).hasSize(1);
        assertThat(world.node(1).up().ring()).isNull();
    }

    @Test
    void clusterOfOneKeepsItsDataWhenItGrows() {
        SimulatedNodes world = configuredAlike(4, 3, 3);
        SimulatedNodes.Node first = world.node(1).joining(1);
        first.bootstrapExpect = 1;
        first.start().write();
        first.crash();
        first.joining(1, 2, 3).bootstrapExpect = 3;
        started(world);
        assertThat(clusters(world)).hasSize(1);
        assertThat(topology(world.node(3)).members()).hasSize(3);
    }

    private static SimulatedNodes started(SimulatedNodes world) {
        world.nodes.values().forEach(SimulatedNodes.Node::start);
        world.runMillis(20_000);
        return world;
    }
}
