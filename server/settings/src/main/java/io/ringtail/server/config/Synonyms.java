package io.ringtail.server.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Unknown lines that probably mean one of the settings by which a new node finds its data and its cluster, such as
 * {@code data-directory} and {@code seeds}. Without that setting the node would begin an empty cluster of its own, so
 * such a line stops a new node. A node that has a store starts with a warning, because released versions started it.
 * Confined to the thread of its reader.
 */
final class Synonyms {
    private static final Map<Setting, Pattern> NAMES = Map.of(
            Settings.DATA_DIR,
            Pattern.compile("(data(base)?|db|stor(e|age)|work(ing)?|home)(file)?(dir|folder|path|location|root).*"
                    + "|data|storage|director(y|ies)|folder|path"),
            Settings.JOIN,
            Pattern.compile("(initial)?(cluster)?(seed|peer|member|node|host|server|contactpoint)s"
                    + "|(cluster)?seed|(seed|peer|join)(node|host|addr|address|addresse|list|server|cluster|to)s?"
                    + "|(retry|start|auto|cluster)join|initialcluster|(cluster)?meet"),
            Settings.BOOTSTRAP_EXPECT,
            Pattern.compile("(cluster)?bootstrap(expected|count|size|nodes)?|expect(ed)?(nodes|members)?|clustersize"),
            Settings.REPLICATION_FACTOR,
            Pattern.compile("(num|numberof|cluster)?(replicas|copies)|replica(tion)?(count|factor)?|rf|nval"));

    private record Line(String unknown, Setting meant) {}

    private final List<Line> lines = new ArrayList<>();

    /** The setting that an unknown name probably means; null if there is none. */
    static @Nullable Setting of(String name) {
        String letters = name.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
        return NAMES.entrySet().stream()
                .filter(names -> names.getValue().matcher(letters).matches())
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }

    /** @param unknown says which line is unknown */
    void add(String unknown, Setting meant) {
        lines.add(new Line(unknown, meant));
    }

    /** Adds each line to one of the lists, once all settings are read. */
    void finish(Configuration configuration, List<String> problems, List<String> remarks) {
        Path directory = Path.of(configuration.text(Settings.DATA_DIR));
        for (Line line : lines) {
            String question = "did you mean '" + line.meant.name() + "'?";
            if (configuration.isGiven(line.meant) || hasStore(directory)) {
                remarks.add(line.unknown + " is passed over; " + question);
            } else {
                problems.add(line.unknown + ": " + question + " Without it a new cluster would begin in " + directory);
            }
        }
    }

    private static boolean hasStore(Path directory) {
        try (DirectoryStream<Path> manifests = Files.newDirectoryStream(directory, "manifest-*")) {
            return manifests.iterator().hasNext();
        } catch (IOException e) {
            // The store reports a directory that exists and cannot be read.
            return Files.exists(directory);
        }
    }
}
