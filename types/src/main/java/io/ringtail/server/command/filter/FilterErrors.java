package io.ringtail.server.command.filter;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;

/** The errors that both kinds of filters answer. Stateless. */
public final class FilterErrors {
    public static final CommandException NOT_FOUND = new CommandException("ERR not found");
    public static final CommandException EXISTS = new CommandException("ERR item exists");

    private FilterErrors() {}

    /** Argument {@code index} as an integer from {@code least} to {@code most}. The error calls it {@code name}. */
    public static long inRange(Call call, int index, String name, long least, long most) {
        if (index >= call.count()) {
            throw CommandException.SYNTAX;
        }
        long number = call.integer(index, Long.MIN_VALUE, "ERR bad " + name);
        if (number < least || number > most) {
            throw new CommandException("ERR " + name + " must be in the range [" + least + ", " + most + "]");
        }
        return number;
    }
}
