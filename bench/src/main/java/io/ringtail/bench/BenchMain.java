package io.ringtail.bench;

import io.ringtail.bench.example.ExampleCommand;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.server.cli.Main;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.simulation.SimulationCommand;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.old.OldRuns;
import io.ringtail.simulation.old.PlannedRun;
import java.util.Map;

/**
 * The command line with {@code bench}, {@code simulate} and {@code example} in it: what {@code ./ringtail} runs for
 * these.
 */
public final class BenchMain {
    private BenchMain() {}

    public static void main(String[] arguments) {
        if (arguments.length > 0 && arguments[0].equals("simulate")) {
            System.getProperties().putIfAbsent(Witnesses.PROPERTY, "true");
        }
        Main.logAsServersDo();
        Map<String, Object> commands = Map.of(
                "bench", new BenchCommand(),
                "example", new ExampleCommand(),
                "simulate", new SimulationCommand(RunningNodeFactory::new, new OldRuns(), PlannedRun::run));
        System.exit(Main.run(ClusterDataSource::open, commands, arguments));
    }
}
