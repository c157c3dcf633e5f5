package io.ringtail.simulation.old;

import io.ringtail.simulation.SimulationResult;
import io.ringtail.simulation.check.History;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;

/**
 * Takes the steps of a run, closes its cluster, and reports the first broken promise.
 *
 * @param details says more about the subject of a broken promise
 */
record WitnessedRun(SimulatedWorld world, Journal journal, AgingCluster cluster, UnaryOperator<String> details) {

    interface Steps {
        void take() throws IOException;
    }

    SimulationResult judge(Steps steps, int firstNodes, IntSupplier commandCount) {
        List<Violation> violations = new ArrayList<>();
        try {
            takeWitnessed(steps);
        } catch (BrokenPromise e) {
            violations.add(violation(e.checker, e.subject, e.getMessage() + details.apply(e.subject)));
        } catch (IOException | RuntimeException | AssertionError e) {
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            violations.add(violation("NothingThrows", "the run", trace.toString()));
        } finally {
            cluster.close();
        }
        return new SimulationResult(
                world.seed(),
                firstNodes,
                commandCount.getAsInt(),
                new History(),
                cluster.toString(),
                List.of(),
                violations,
                world.eventsRun(),
                world.traceHash());
    }

    /** A command may have caught the error of a witness. That error is the cause of whatever has followed. */
    private void takeWitnessed(Steps steps) throws IOException {
        try {
            steps.take();
        } finally {
            world.witnesses().checkAgreed();
        }
    }

    private Violation violation(String checker, String subject, String what) {
        String report = (what + "\nsteps:\n" + journal.about(subject)).replaceAll("x{9,}", "x…");
        return new Violation(checker, subject, report, List.of());
    }
}
