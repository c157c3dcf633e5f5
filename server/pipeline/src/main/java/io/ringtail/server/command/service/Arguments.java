package io.ringtail.server.command.service;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.Locale;
import java.util.stream.IntStream;

/** Reads the arguments of commands about the server, and throws a {@link CommandException} at wrong ones. Pure. */
public final class Arguments {
    private Arguments() {}

    public static long integer(Call call, int index, String error) {
        return call.integer(index, Long.MIN_VALUE, error);
    }

    /** Both ends are inclusive. */
    public static int between(Call call, int index, int least, int most, String error) {
        long number = call.integer(index, least, error);
        if (number > most) {
            throw new CommandException(error);
        }
        return (int) number;
    }

    public static long timeoutMillis(Call call, int index) {
        long millis = integer(call, index, "ERR timeout is not an integer or out of range");
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return millis;
    }

    /** Whether the argument is the first of the only two words that it may be. */
    public static boolean isFirstOf(Call call, int index, String first, String second) {
        if (!call.is(index, first) && !call.is(index, second)) {
            throw CommandException.SYNTAX;
        }
        return call.is(index, first);
    }

    /** The arguments from {@code first} on, as a request of their own. */
    public static Request request(Call call, int first) {
        return Request.of(
                IntStream.range(first, call.count()).mapToObj(call::bytes).toArray(byte[][]::new));
    }

    /** Refuses a subcommand that has more than so many words. */
    public static void checkAtMost(Call call, int count) {
        if (call.count() > count) {
            throw wrongUse(call);
        }
    }

    public static CommandException wrongUse(Call call) {
        return new CommandException("ERR unknown subcommand or wrong number of arguments for '" + call.quoted(1)
                + "'. Try " + call.quoted(0).toUpperCase(Locale.ROOT) + " HELP.");
    }
}
