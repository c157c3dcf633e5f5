package io.ringtail.server.command;

import io.ringtail.protocol.Request;
import java.util.ArrayList;
import java.util.List;

/** Which arguments of a request are numbers of databases. Pure. */
public final class NamedDatabases {
    private NamedDatabases() {}

    /** Leaves out what is no number of a database at all: the handler refuses that. */
    public static List<Integer> arguments(String command, Request request) {
        List<Integer> arguments = switch (command) {
            case "select" -> List.of(1);
            case "swapdb" -> List.of(1, 2);
            case "move" -> List.of(2);
            case "copy" -> ofCopy(request);
            default -> List.of();
        };
        return arguments.isEmpty()
                ? arguments
                : arguments.stream().filter(index -> at(request, index) >= 0).toList();
    }

    private static List<Integer> ofCopy(Request request) {
        List<Integer> arguments = new ArrayList<>();
        for (int i = 3; i + 1 < request.count(); i++) {
            if (request.is(i, "DB")) {
                arguments.add(i + 1);
            }
        }
        return arguments;
    }

    /** The database that is selected after a queued command. */
    public static int after(String command, Request request, int before, int databaseCount) {
        return command.equals("select") ? named(request, 1, before, databaseCount) : before;
    }

    /** The database that an argument names; {@code otherwise} when it names none. */
    public static int named(Request request, int argument, int otherwise, int databaseCount) {
        int number = at(request, argument);
        return number < 0 || number >= databaseCount ? otherwise : number;
    }

    /** The number that an argument is; negative if it is none. */
    public static int at(Request request, int index) {
        long number = index < request.count() ? Numbers.longOr(request, index, -1) : -1;
        return number == (int) number ? (int) number : -1;
    }
}
