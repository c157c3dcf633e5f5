package io.ringtail.server.security;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedDatabases;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The databases of a {@link Selector} that does not have all. Immutable. */
final class AllowedDatabases {
    static final AllowedDatabases NONE = new AllowedDatabases(new TreeSet<>());

    private final SortedSet<Integer> numbers;

    private AllowedDatabases(SortedSet<Integer> numbers) {
        this.numbers = numbers;
    }

    /**
     * @param list numbers with commas between them
     * @throws IllegalArgumentException with the reason
     */
    static AllowedDatabases parse(String list) {
        SortedSet<Integer> numbers = new TreeSet<>();
        for (String number : list.split(",", -1)) {
            if (!number.matches("-?[0-9]+")) {
                throw new IllegalArgumentException(Selector.SYNTAX);
            }
            if (!number.matches("[0-9]{1,9}")) {
                throw new IllegalArgumentException("The provided database ID is out of range");
            }
            numbers.add(Integer.parseInt(number));
        }
        return new AllowedDatabases(numbers);
    }

    /** Null if the request stays within these databases. */
    @Nullable
    Denial check(Command command, Request request, int selected) {
        if (command.has(CommandFlag.ALL_DATABASES) || (usesSelected(command) && !numbers.contains(selected))) {
            return new Denial(Denial.Reason.DATABASE, 0, command.fullName());
        }
        for (int index : NamedDatabases.arguments(command.name(), request)) {
            if (!numbers.contains(NamedDatabases.at(request, index))) {
                return Denial.of(Denial.Reason.DATABASE, request, index);
            }
        }
        return null;
    }

    private static boolean usesSelected(Command command) {
        if (command.has(CommandFlag.PUBSUB) || command.name().equals("swapdb")) {
            return false;
        }
        return command.has(CommandFlag.READONLY)
                || command.has(CommandFlag.WRITE)
                || command.has(CommandFlag.SCRIPT)
                || KeyPositions.hasKeys(command)
                || command.has(CommandFlag.USES_DATABASE);
    }

    String text() {
        return numbers.isEmpty()
                ? "resetdbs"
                : numbers.stream().map(String::valueOf).collect(Collectors.joining(",", "db=", ""));
    }
}
