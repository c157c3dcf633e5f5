package io.ringtail.bench.mixes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The work of one kind of application: the data it starts with, and the operations it draws from. The head of {@code
 * mixes.txt} describes the text that mixes are read from. Immutable.
 *
 * @param pipelineMin shallower pipelines are not measured
 * @param pipelineMax deeper pipelines are not measured
 * @param fills each is sent {@code count} times before anything is measured
 * @param operations each is drawn with a weight of {@code count}
 */
record Mix(
        String name,
        int pipelineMin,
        int pipelineMax,
        Conditions conditions,
        List<Operation> fills,
        List<Operation> operations) {
    private static final List<String> KNOWN = List.of("mixes.txt", "assorted.txt", "by-name.txt");
    private static final Pattern KEY_COUNT =
            Pattern.compile("(fill |\\{(?:uniform|zipf|mod|div):|follows:\\{random:)([0-9]+)");

    /** Commands that are sent together and count as one operation. */
    record Operation(int count, boolean writes, Template template) {}

    /**
     * How a mix is run.
     *
     * @param memoryLimitMegabytes of each node of Ringtail, in place of the usual limit
     * @param saves whether {@code SAVE} follows the fills, and the size of its result is told
     * @param findsAll whether a null reply is a failure
     * @param settings what {@code CONFIG SET} gives every server after the fills
     * @param subscribers how many clients listen to the channel {@code news}, to which each operation publishes
     * @param redisBenchmark the options by which that program sends the same commands; empty if it cannot
     */
    record Conditions(
            OptionalInt memoryLimitMegabytes,
            boolean saves,
            boolean findsAll,
            Map<String, String> settings,
            int subscribers,
            List<String> redisBenchmark) {
        static final Conditions USUAL = new Conditions(OptionalInt.empty(), false, false, Map.of(), 0, List.of());
    }

    static List<Mix> builtIn() throws IOException {
        return read("mixes.txt");
    }

    /** The built-in ones, and those that are measured only when they are named. */
    static List<Mix> known() throws IOException {
        List<Mix> all = new ArrayList<>();
        for (String resource : KNOWN) {
            all.addAll(read(resource));
        }
        return all;
    }

    /** A known mix with a part of its keys. Hashes, sets and lists of which it has many keep their sizes. */
    static Mix withFewerKeys(String name, int divisor) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String resource : KNOWN) {
            text.append(text(resource));
        }
        String fewer = KEY_COUNT
                .matcher(text)
                .replaceAll(found -> "$1" + Math.max(1, Integer.parseInt(found.group(2)) / divisor));
        return named(List.of(name), parse(fewer)).getFirst();
    }

    /** {@link #withFewerKeys}, so that its first fill has about so many operations. */
    static Mix withFills(String name, int operations) throws IOException {
        List<Operation> fills = withFewerKeys(name, 1).fills();
        return withFewerKeys(
                name, fills.isEmpty() ? 1 : Math.ceilDiv(fills.getFirst().count(), operations));
    }

    static List<Mix> read(String resource) throws IOException {
        return read(resource, Map.of());
    }

    /** @param variables each value takes the place of a dollar sign and its name */
    static List<Mix> read(String resource, Map<String, ?> variables) throws IOException {
        String text = text(resource);
        for (Map.Entry<String, ?> variable : variables.entrySet()) {
            text = text.replace("$" + variable.getKey(), variable.getValue().toString());
        }
        return parse(text);
    }

    static String text(String resource) throws IOException {
        try (InputStream in = Objects.requireNonNull(Mix.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** @throws IllegalArgumentException with the line that is wrong */
    static List<Mix> parse(String text) {
        List<List<String>> sections = new ArrayList<>();
        for (String line : linesOf(text)) {
            if (line.matches("mix\\s+[\\w-]+")) {
                sections.add(new ArrayList<>());
            } else if (sections.isEmpty()) {
                throw new IllegalArgumentException("'" + line + "': the first line must be 'mix NAME'");
            }
            sections.getLast().add(line);
        }
        List<Mix> mixes = sections.stream().map(Mix::parseOne).toList();
        if (mixes.stream().map(Mix::name).distinct().count() < mixes.size()) {
            throw new IllegalArgumentException("two mixes have the same name");
        }
        return mixes;
    }

    /** Joins continued lines, and leaves out comments. */
    static List<String> linesOf(String text) {
        return text.replaceAll("\\\\\\R", " ")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private static Mix parseOne(List<String> lines) {
        String name = lines.getFirst().substring("mix".length()).strip();
        int pipelineMax = Integer.MAX_VALUE;
        OptionalInt memoryLimit = OptionalInt.empty();
        List<Operation> fills = new ArrayList<>();
        List<Operation> operations = new ArrayList<>();
        Map<String, String> settings = new HashMap<>();
        int subscribers = 0;
        List<String> redisBenchmark = List.of();
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split("\\s+", 3);
            String second = words.length > 1 ? words[1] : "";
            String rest = words.length > 2 ? words[2] : "";
            try {
                switch (words.length == 1 ? line : words[0] + " ...") {
                    case "save", "finds-all" -> {}
                    case "setting ..." -> settings.put(second, rest);
                    case "redis-benchmark ..." ->
                        redisBenchmark = List.of((second + " " + rest).strip().split("\\s+", -1));
                    case "subscribers ..." -> subscribers = Template.positive(second);
                    case "pipeline-max ..." -> pipelineMax = Template.positive(second);
                    case "memory-limit ..." -> memoryLimit = OptionalInt.of(Template.positive(second));
                    case "fill ..." -> fills.add(new Operation(Template.positive(second), true, new Template(rest)));
                    case "read ...", "write ..." ->
                        operations.add(
                                new Operation(Template.positive(second), words[0].equals("write"), new Template(rest)));
                    default ->
                        throw new IllegalArgumentException("expected fill, read, write, save, finds-all, setting,"
                                + " subscribers, pipeline-max, memory-limit or redis-benchmark, with their arguments");
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("'" + line + "': " + e.getMessage(), e);
            }
        }
        if (operations.isEmpty()) {
            throw new IllegalArgumentException("the mix " + name + " neither reads nor writes");
        }
        Conditions conditions = new Conditions(
                memoryLimit,
                lines.contains("save"),
                lines.contains("finds-all"),
                Map.copyOf(settings),
                subscribers,
                redisBenchmark);
        return new Mix(name, 1, pipelineMax, conditions, List.copyOf(fills), List.copyOf(operations));
    }

    /** @throws IllegalArgumentException if a name is not among the mixes */
    static List<Mix> named(List<String> wanted, List<Mix> all) {
        List<String> names = all.stream().map(Mix::name).toList();
        for (String name : wanted) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException(
                        "there is no mix " + name + ": there are " + String.join(", ", names));
            }
        }
        return all.stream().filter(mix -> wanted.contains(mix.name())).toList();
    }

    /** Its fills and operations as a file of mixes has them. */
    String toText() {
        StringBuilder text = new StringBuilder("mix " + name + "\n");
        if (pipelineMax != Integer.MAX_VALUE) {
            text.append("    pipeline-max " + pipelineMax + "\n");
        }
        fills.forEach(fill -> text.append("    fill " + fill.count + " " + fill.template + "\n"));
        operations.forEach(each ->
                text.append((each.writes ? "    write " : "    read ") + each.count + " " + each.template + "\n"));
        return text.toString();
    }

    /** This mix at one depth of pipeline, which its name tells unless it is 1. */
    Mix onlyWithPipeline(int depth) {
        String suffix = depth == 1 ? "" : "-p" + depth;
        return new Mix(name + suffix, depth, depth, conditions, fills, operations);
    }

    /** Those of {@code pipelines} that this mix is measured with. */
    List<Integer> pipelinesOf(List<Integer> pipelines) {
        return pipelines.stream()
                .filter(depth -> depth >= pipelineMin && depth <= pipelineMax)
                .toList();
    }
}
