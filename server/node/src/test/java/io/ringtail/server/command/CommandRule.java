package io.ringtail.server.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rules that hold for every command, but for those that {@code exemptions.txt} names with a reason. */
enum CommandRule {
    DATABASE,
    KEYS,
    ORDER,
    WRITE_CATEGORY,
    READ_ONLY_KEYS,
    PAUSE,
    QUOTA,
    FULL_DISK;

    private boolean isForWrites() {
        return compareTo(WRITE_CATEGORY) >= 0;
    }

    /** The full names of the exempt commands. */
    Set<String> exempt(Collection<Command> commands) throws IOException {
        Set<String> names = new TreeSet<>();
        for (String paragraph : text().replaceAll("(?m)^#.*\n", "").strip().split("\n\n", -1)) {
            List<String> rules =
                    List.of(paragraph.substring(0, paragraph.indexOf(": ")).split(" ", -1));
            if (rules.stream().anyMatch(rule -> rule.equals("WRITES") ? isForWrites() : valueOf(rule) == this)) {
                paragraph.lines().skip(1).forEach(line -> names.addAll(List.of(line.split(" ", -1))));
            }
        }
        for (Command command : commands) {
            boolean reads = command.has(CommandFlag.READONLY)
                    || CommandTraits.of(command).flags().contains("readonly");
            if (reads && isForWrites()) {
                names.add(command.fullName());
            }
        }
        return names;
    }

    private static String text() throws IOException {
        try (InputStream in = CommandRule.class.getResourceAsStream("exemptions.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
