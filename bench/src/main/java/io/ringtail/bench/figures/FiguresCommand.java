package io.ringtail.bench.figures;

import io.ringtail.bench.Subcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench figures}: measures the marked sections of the page, one after the other. An output gets its
 * final name only when its benchmark has succeeded, so a run can be stopped at any moment. Confined to the main thread.
 */
@Command(
        name = "figures",
        description = "Runs the commands of docs/benchmarks.md, and writes their figures there. Resumes a stopped run.")
public final class FiguresCommand extends Subcommand {
    private static final String PAGE = "docs/benchmarks.md";

    @Option(names = "--only", paramLabel = "SECTION", split = ",", description = "measure these only; a list")
    private List<String> only = List.of();

    @Option(names = "--list", description = "tell which sections are measured, stale or never measured")
    private boolean lists;

    @Option(names = "--again", description = "measure even what is measured already")
    private boolean measuresAgain;

    @Option(names = "--checkout", paramLabel = "DIR", description = "whose program is measured, and whose page written")
    private Path checkout = Path.of(".");

    @Override
    protected int run() throws IOException {
        List<MarkedSection> sections = chosenSections();
        Provenance provenance = Provenance.of(checkout);
        if (lists) {
            sections.forEach(section -> say("%-20s %s", section.name(), state(section, provenance)));
            return 0;
        }
        if (!provenance.uncommitted().isEmpty()) {
            throw new IOException("figures name a commit, so commit these changes first:\n" + provenance.uncommitted());
        }
        List<MarkedSection> due = sections.stream()
                .filter(section -> measuresAgain || !isCurrent(section, provenance))
                .toList();
        for (MarkedSection section : due) {
            var _ = provenance.credit(section); // fails for a missing peer now, and not hours later
        }
        for (MarkedSection section : due) {
            Path outputs = checkout.toRealPath().resolve("target/figures", provenance.commit(), section.name());
            try {
                measure(section, provenance, Files.createDirectories(outputs));
            } catch (IOException e) {
                throw new IOException(section.name() + ": " + e.getMessage() + "\nThe output is in " + outputs, e);
            }
        }
        say("Sections written to %s: %d. Measured already: %d.", PAGE, due.size(), sections.size() - due.size());
        return 0;
    }

    private List<MarkedSection> chosenSections() throws IOException {
        if (!Files.exists(checkout.resolve(PAGE))) {
            throw new IOException("there is no " + checkout.resolve(PAGE) + ": name a checkout by --checkout");
        }
        List<MarkedSection> all = MarkedSection.allOf(Files.readString(checkout.resolve(PAGE)));
        List<String> names = all.stream().map(MarkedSection::name).toList();
        if (!names.containsAll(only)) {
            throw new IllegalArgumentException("--only " + String.join(",", only) + ": the sections are " + names);
        }
        return all.stream()
                .filter(section -> only.isEmpty() || only.contains(section.name()))
                .toList();
    }

    private static boolean isCurrent(MarkedSection section, Provenance provenance) {
        return section.fingerprint().equals(provenance.fingerprint(section));
    }

    private static String state(MarkedSection section, Provenance provenance) {
        if (section.fingerprint().isEmpty()) {
            return "never measured";
        }
        return isCurrent(section, provenance) ? "measured" : "stale";
    }

    private void measure(MarkedSection section, Provenance provenance, Path outputs) throws IOException {
        String credit = provenance.credit(section);
        Excerpt excerpt = new Excerpt(section);
        Map<Path, Path> plots = new HashMap<>();
        for (ShownCommand command : section.commands()) {
            String key = Provenance.hash(credit + command.words());
            Path output = outputs.resolve(key + ".txt");
            Path plot = outputs.resolve(key + ".svg");
            if (measuresAgain || !Files.exists(output)) {
                progress(section.name() + ": " + String.join(" ", command.words()));
                keepOutput(command.wordsPlottingTo(plot), output, provenance);
            }
            excerpt.add(command, Files.readAllLines(output));
            command.plot().ifPresent(shown -> plots.put(plot, checkout.resolve(shown)));
        }
        // The page is read again, because its other sections may have been edited meanwhile.
        Path page = checkout.resolve(PAGE);
        String text = section.rewrite(Files.readString(page), excerpt.finish(credit), provenance.fingerprint(section));
        for (Map.Entry<Path, Path> plot : plots.entrySet()) {
            replace(plot.getValue(), Files.readString(plot.getKey()));
        }
        replace(page, text);
    }

    private void keepOutput(List<String> words, Path output, Provenance provenance) throws IOException {
        Files.deleteIfExists(output);
        BenchmarkProcess.run(checkout, words, unfinished(output));
        // The launcher builds whatever source it finds.
        if (!Provenance.of(checkout).equals(provenance)) {
            throw new IOException("the program was changed during the run");
        }
        Files.move(unfinished(output), output, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(unfinished(file), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path unfinished(Path file) {
        return Path.of(file + ".part");
    }
}
