package io.ringtail.bench.mixes;

import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.DataCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** One kind of value with its operations, as {@code sweep.txt} has them. That file explains their words. Immutable. */
record Family(String name, List<Fill> fills, List<Use> uses) {
    private static final String RESOURCE = "sweep.txt";
    private static final CommandTable COMMANDS = dataCommands();

    record Fill(boolean isForEachElement, String commands) {}

    /**
     * @param isWhole whether its work grows with the value
     * @param isMixed whether random mixes draw it
     */
    record Use(boolean writes, boolean isWhole, boolean isMixed, String commands) {
        /** As in the command table, such as {@code xinfo|groups}. */
        List<String> commandNames() {
            return Stream.of(commands.toLowerCase(Locale.ROOT).split(";", -1))
                    .map(command -> nameOf(command.strip().split("\\s+", -1)))
                    .toList();
        }

        private static String nameOf(String[] words) {
            String withSecond = words[0] + "|" + words[Math.min(1, words.length - 1)];
            return COMMANDS.find(withSecond) == null ? words[0] : withSecond;
        }

        String name() {
            return String.join("+", commandNames()).replace('|', '-');
        }
    }

    private static CommandTable dataCommands() {
        CommandTable table = new CommandTable();
        DataCommands.register(table);
        return table.freeze();
    }

    /** @throws IllegalStateException if a data command of the server has no operation, and is not skipped by name */
    static List<Family> all() throws IOException {
        return parse(Mix.text(RESOURCE));
    }

    static List<Family> parse(String text) {
        Map<String, Family> families = new LinkedHashMap<>();
        Set<String> covered = new HashSet<>();
        String[] sections = text.split("(?m)^family ", -1);
        Mix.linesOf(sections[0]).forEach(skip -> covered.addAll(List.of(skip.split(" ", -1))));
        for (String section : List.of(sections).subList(1, sections.length)) {
            Family family = parseOne(Mix.linesOf(section), families);
            families.put(family.name, family);
            family.uses.forEach(use -> covered.addAll(use.commandNames()));
        }
        List<String> missing = COMMANDS.indexed().stream()
                .filter(command ->
                        command.subcommands().isEmpty() && !command.name().equals("help"))
                .map(Command::fullName)
                .filter(name -> !covered.contains(name))
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException(RESOURCE + " has no operation for " + missing);
        }
        return List.copyOf(families.values());
    }

    private static Family parseOne(List<String> lines, Map<String, Family> earlier) {
        String[] names = lines.getFirst().split(" ", -1);
        List<Fill> fills = new ArrayList<>();
        List<Use> uses = new ArrayList<>();
        if (names.length > 1) {
            Objects.requireNonNull(earlier.get(names[1])).uses.stream()
                    .filter(use -> !use.writes)
                    .forEach(uses::add);
        }
        boolean isMixed = true;
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split("\\s+", 2);
            String kind = words[0];
            switch (kind) {
                case "unmixed" -> isMixed = false;
                case "key", "element" -> fills.add(new Fill(kind.equals("element"), words[1]));
                case "read", "write", "read-all", "write-all" ->
                    uses.add(new Use(kind.startsWith("write"), kind.endsWith("-all"), isMixed, words[1]));
                default -> throw new IllegalStateException(RESOURCE + " has the line '" + line + "'");
            }
        }
        return new Family(names[0], List.copyOf(fills), List.copyOf(uses));
    }

    boolean hasElements() {
        return fills.stream().anyMatch(Fill::isForEachElement);
    }
}
