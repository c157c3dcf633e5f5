package io.ringtail.server.job.run;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;

/** Finds the databases that requests name, before their handlers run. Pure. */
public final class Databases {

    private Databases() {}

    /** The database that is selected after a queued command. */
    public static int after(Command command, Request request, int before, int databaseCount) {
        return command.name().equals("select") ? named(request, 1, before, databaseCount) : before;
    }

    /** The database that an argument names; {@code otherwise} when it names none. */
    public static int named(Request request, int argument, int otherwise, int databaseCount) {
        try {
            long index = Numbers.parseLong(request.array(), request.offset(argument), request.size(argument));
            return index < 0 || index >= databaseCount ? otherwise : (int) index;
        } catch (CommandException e) {
            return otherwise;
        }
    }
}
