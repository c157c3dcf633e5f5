package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.Fault.Kind;
import io.ringtail.simulation.check.Operation;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.old.OldRuns;
import io.ringtail.simulation.old.PlannedRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What befalls clusters in a simulation, and what its command says. */
class SimulationTest {
    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT;
    private static final int GOOD_SEEDS = 60;

    private static SimulationResult run(long seed, SimulationOptions options) {
        return new Simulation(seed, options, new RunningNodeFactory()).run();
    }

    @Test
    void runsAreWorthTheirTime() {
        Set<Kind> suffered = EnumSet.noneOf(Kind.class);
        Set<String> done = new TreeSet<>();
        int faultless = 0;
        Set<Kind> allFaults = EnumSet.allOf(Kind.class);
        Set<String> allOutcomes = Set.of(
                "READ OK", "READ UNKNOWN", "READ REFUSED", "WRITE OK", "WRITE UNKNOWN", "WRITE REFUSED", "DELETE OK",
                "INCREMENT OK");
        long seed = 0;
        while (seed < GOOD_SEEDS && !(suffered.equals(allFaults) && faultless > 0 && done.containsAll(allOutcomes))) {
            SimulationResult result = run(++seed, OPTIONS);
            assertThat(result.isGood()).as(result::report).isTrue();
            result.faults().forEach(fault -> suffered.add(fault.kind()));
            faultless += result.faults().isEmpty() ? 1 : 0;
            for (Operation operation : result.history().operations()) {
                done.add(operation.kind() + " " + operation.outcome());
            }
            long good = result.history().operations().stream().filter(Operation::isOk).count();
            assertThat(good).as("seed %d", seed).isGreaterThan(result.history().operations().size() / 3);
        }
        assertThat(suffered).isEqualTo(allFaults);
        assertThat(faultless).isBetween(1, (int) seed / 2);
        assertThat(done).containsAll(allOutcomes);
    }

    @Test
    void aRunWithoutFaultsHasNone() {
        SimulationResult result = run(3, OPTIONS.withFaults(Set.of()).withNodes(5));
        assertThat(result.isGood()).as(result.report()).isTrue();
        assertThat(result.faults()).isEmpty();
        assertThat(result.nodes()).isEqualTo(5);
    }

    @Test
    void theCommandSaysHowItWent() {
        StringWriter output = new StringWriter();
        int code = new CommandLine(new SimulationCommand(RunningNodeFactory::new, new OldRuns(), PlannedRun::run))
                .setOut(new PrintWriter(output))
                .execute("--seed", "21", "--seeds", "2", "--nodes", "3");
        assertThat(code).as(output.toString()).isZero();
        assertThat(output.toString()).startsWith("2 seeds, ").contains("operations", "faults", "seeds/s");
    }

    @Test
    void theCommandSaysWhatFailedAndHowToRepeatIt() {
        StringWriter output = new StringWriter();
        NodeFactory flawed = setup -> new RunningNodeFactory()
                .create(new NodeFactory.Setup(
                        setup.machine(),
                        setup.contacts(),
                        setup.dataLoops(),
                        setup.keyspaces(),
                        setup.topologies(),
                        setup.mending(),
                        Set.of(Flaw.MERGE_BY_ARRIVAL),
                        setup.program()));
        int code = new CommandLine(new SimulationCommand(() -> flawed, new OldRuns(), PlannedRun::run))
                .setOut(new PrintWriter(output))
                .execute("--seed", "21", "--minutes", "0.5", "--nodes", "4-5");
        assertThat(code).isEqualTo(1);
        assertThat(output.toString())
                .contains("violation", "faults:", "history of ")
                .containsPattern("to repeat it: \\./ringtail simulate --seed \\d+ --seeds 1 --nodes [45]\n");
    }
}
