package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.mixes.Family.Use;
import io.ringtail.bench.mixes.SweepReport.Row;
import io.ringtail.bench.mixes.SweepTrial.Outcome;
import io.ringtail.bench.mixes.SweptKeys.Variant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench sweep}: every data command by itself, on all {@link SweptKeys}. The systems are started once,
 * and take turns at each dataset while the others are stopped. Confined to the main thread.
 */
@Command(
        name = "sweep",
        description = {
            "Measures every data command on values of several sizes beside Redis, and lists the worst first.",
            "--only takes families such as hash, and commands such as zadd."
        })
public final class SweepCommand extends Subcommand {
    @Mixin
    private TrialOptions options = new TrialOptions();

    @Option(names = "--sizes", paramLabel = "COUNT", split = ",", description = "elements of a value; a list")
    private List<Integer> sizes = SweptKeys.SIZES;

    @Option(names = "--variants", paramLabel = "KEYS", split = ",", description = "of ${COMPLETION-CANDIDATES}; a list")
    private List<Variant> variants = List.of(Variant.values());

    @Option(names = "--keys", paramLabel = "COUNT", description = "at most; large values have fewer")
    private int keysMax = SweptKeys.KEYS_MAX;

    @Option(names = "--pipeline", paramLabel = "COUNT", description = "operations sent at once")
    private int pipeline = 16;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement")
    private double seconds = 0.3;

    @Override
    protected int run() throws IOException {
        requireWithin("--seconds", seconds, 0.001, 3600);
        requireWithin("--keys", keysMax, 1, 10_000_000);
        sizes.forEach(size -> requireWithin("--sizes", size, 5, 1_000_000));
        if (options.changesData()) {
            throw new IllegalArgumentException("a sweep takes --keys and --sizes, and neither --file nor --fill");
        }
        Trial.Plan plan = options.plan(List.of(pipeline), seconds, Long.MAX_VALUE);
        List<SweptKeys> datasets = datasets();
        List<Contestant> contestants = options.takePlaces(this::progress);
        SweepReport report =
                new SweepReport(contestants.stream().map(Contestant::name).toList());
        Map<String, String> versions = new LinkedHashMap<>();
        Map<Contestant, SystemUnderTest> systems = new LinkedHashMap<>();
        try {
            for (Contestant contestant : contestants) {
                SystemUnderTest system = contestant.starter().start(SweepTrial.mixOf(List.of(), List.of()));
                systems.put(contestant, system);
                versions.put(
                        contestant.name(), Info.of(system.servers().getFirst()).version());
                system.pause();
            }
            for (SweptKeys dataset : datasets) {
                sweep(plan, dataset, dataset.equals(datasets.getFirst()) ? plan.warmupSeconds() : 0, systems, report);
            }
        } finally {
            for (SystemUnderTest system : systems.values()) {
                system.close();
            }
        }
        say(options.conditions(versions, plan, "rows of " + seconds + " s in pipelines of " + pipeline));
        say(report);
        report.failures().forEach(this::say);
        return report.failures().isEmpty() ? 0 : 1;
    }

    private List<SweptKeys> datasets() throws IOException {
        List<Family> families = Family.all();
        for (String name : options.only()) {
            if (families.stream()
                    .allMatch(family -> usesOf(family, List.of(name)).isEmpty())) {
                throw new IllegalArgumentException("there is no family or command " + name + ": the families are "
                        + families.stream().map(Family::name).toList());
            }
        }
        List<SweptKeys> datasets = new ArrayList<>();
        for (Family family : families) {
            for (int size : usesOf(family, options.only()).isEmpty() ? List.<Integer>of() : sizes) {
                variants.forEach(variant -> datasets.add(SweptKeys.of(family, size, variant, keysMax)));
            }
        }
        return datasets;
    }

    private static List<Use> usesOf(Family family, List<String> names) {
        return names.isEmpty() || names.contains(family.name())
                ? family.uses()
                : family.uses().stream()
                        .filter(use -> !Collections.disjoint(names, use.commandNames()))
                        .toList();
    }

    private void sweep(
            Trial.Plan plan,
            SweptKeys dataset,
            double warmupSeconds,
            Map<Contestant, SystemUnderTest> systems,
            SweepReport report)
            throws IOException {
        List<Use> uses = usesOf(dataset.family(), options.only());
        List<List<Outcome>> outcomes = new ArrayList<>();
        for (Map.Entry<Contestant, SystemUnderTest> each : systems.entrySet()) {
            SystemUnderTest system = each.getValue();
            system.resume();
            outcomes.add(new SweepTrial(plan, system)
                    .run(dataset, uses, each.getKey().isPeer() ? 0 : warmupSeconds));
            system.pause();
        }
        for (Use use : uses) {
            Row row = new Row(
                    use.name(),
                    dataset.name(),
                    outcomes.stream()
                            .map(ofSystem -> ofSystem.get(uses.indexOf(use)))
                            .toList());
            report.add(row);
            progress(row.operation() + " on " + row.data() + ": " + TextTable.number(row.ratio()));
        }
    }
}
