package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.SeedRange;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.Simulation;
import io.ringtail.simulation.SimulationOptions;
import io.ringtail.simulation.SimulationResult;
import io.ringtail.simulation.check.Operation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The production node in the simulated world. */
class RunningNodeTest {
    private static final SimulationOptions FAULTLESS = SimulationOptions.DEFAULT.withFaults(Set.of());

    /** {@code ./ringtail simulate} runs more. */
    private static final int GOOD_SEEDS = 120;

    private static SimulationResult run(long seed, SimulationOptions options) {
        return new Simulation(seed, options, new RunningNodeFactory()).run();
    }

    @Test
    void withoutFaultsItKeepsEveryPromiseAndServesEverybody() {
        for (long seed = 1; seed <= 5; seed++) {
            SimulationResult result = run(seed, FAULTLESS);
            assertThat(result.isGood()).as(result.report()).isTrue();
            assertThat(result.history().operations())
                    .as("seed %d", seed)
                    .allMatch(operation -> operation.isOk() || hadNothingToRemove(operation));
        }
    }

    /** Whether it was to take away, or to end, what was not there: nothing has gone wrong, and nothing has happened. */
    private static boolean hadNothingToRemove(Operation operation) {
        return operation.outcome() == Operation.Outcome.REFUSED && operation.request().removesOrEnds();
    }

    /**
     * What is asked for while partitions change owners is begun again until they have: in some run or other a client
     * comes at every moment of the third node's joining.
     */
    @Test
    void whoWritesWhileTheRingChangesIsAnsweredAfterwards() {
        int answeredInAnotherEpoch = 0;
        for (int atMicros = 748_000; atMicros < 756_000; atMicros += 100) {
            SimulatedWorld world = new SimulatedWorld(1);
            List<SimulatedNode> nodes = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                List<String> contacts = i == 0 ? List.of() : List.of(world.machines().getFirst().host());
                nodes.add(new RunningNodeFactory()
                        .create(new NodeFactory.Setup(
                                world.addMachine(0, 0), contacts, 1, List.of(Keyspace.DEFAULT),
                                _ -> {}, Mending.HINTS, Set.of(), Program.DURABLE)));
            }
            SimulatedNode first = nodes.getFirst();
            first.start();
            world.afterMillis(300, nodes.get(1)::start);
            world.afterMillis(700, nodes.get(2)::start);
            Entrance entrance = first.entrance(0);
            List<String> answers = new ArrayList<>();
            List<Long> epochs = new ArrayList<>();
            Consumer<Reply> answer = new Outcome(answers).andThen(_ -> epochs.add(first.epoch()));
            world.after(atMicros * 1_000L, () -> entrance.loop().execute(() -> {
                epochs.add(first.epoch());
                entrance.ask(ConsistencyLevel.QUORUM, List.of(List.of("SET", "k", "v")), answer);
            }));
            world.runUntil(3_000_000_000L);
            nodes.forEach(SimulatedNode::close);
            // Those who have just been let in cannot be reached at once.
            assertThat(answers)
                    .as("written after %d us", atMicros)
                    .singleElement()
                    .asString()
                    .matches("OK|NOREPLICAS .*");
            answeredInAnotherEpoch += epochs.getFirst().equals(epochs.getLast()) ? 0 : 1;
        }
        assertThat(answeredInAnotherEpoch).isPositive();
    }

    @Test
    void aSeedIsAHistory() {
        SimulationResult first = run(3, SimulationOptions.DEFAULT);
        SimulationResult second = run(3, SimulationOptions.DEFAULT);
        assertThat(second.traceHash()).isEqualTo(first.traceHash());
        assertThat(second.events()).isEqualTo(first.events());
        assertThat(second.violations().toString()).isEqualTo(first.violations().toString());
    }

    @Test
    void withFaultsItKeepsEveryPromise() {
        SeedRange.assertThirdIsGood(GOOD_SEEDS, seed -> run(seed, SimulationOptions.DEFAULT));
    }

    @Test
    void simulationsOnTwoThreadsShareNothing() {
        Map<Long, Long> traces = new ConcurrentHashMap<>();
        SeedRange.assertThirdIsGood(
                12, seed -> run(seed, SimulationOptions.DEFAULT), each -> traces.put(each.seed(), each.traceHash()));
        traces.forEach((seed, trace) ->
                assertThat(run(seed, SimulationOptions.DEFAULT).traceHash()).as("seed %d", seed).isEqualTo(trace));
    }
}
