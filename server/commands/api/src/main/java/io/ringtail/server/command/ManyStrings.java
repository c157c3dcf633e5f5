package io.ringtail.server.command;

import io.ringtail.protocol.Request;
import java.util.function.IntConsumer;

/**
 * The arguments of {@code MSETEX}. Its handler reads them, and so does the path when it cuts the command into parts.
 * Immutable.
 *
 * @param end the first argument behind the pairs
 * @param expiry the argument that is {@code KEEPTTL}, or the name of an expiry with its time behind it; 0 for none
 */
public record ManyStrings(int end, Condition condition, int expiry) {
    /** The argument that is the first key. */
    public static final int FIRST = 2;

    private static final String[] EXPIRIES = {"EX", "PX", "EXAT", "PXAT", "KEEPTTL"};

    /** Which of the keys have to exist. */
    public enum Condition {
        ANY,
        NONE,
        ALL
    }

    /** Throws the error of the command if the request is malformed. */
    public static ManyStrings of(Request request) {
        long count = Numbers.longOr(request, 1, 0);
        if (count < 1 || count > Integer.MAX_VALUE) {
            throw new CommandException("ERR invalid numkeys value");
        }
        if (FIRST + 2 * count > request.count()) {
            throw new CommandException("ERR wrong number of key-value pairs");
        }
        int end = FIRST + 2 * (int) count;
        Condition condition = Condition.ANY;
        int expiry = 0;
        for (int i = end; i < request.count(); i++) {
            String name = expiryAt(request, i);
            if (request.is(i, "NX") && condition != Condition.ALL) {
                condition = Condition.NONE;
            } else if (request.is(i, "XX") && condition != Condition.NONE) {
                condition = Condition.ALL;
            } else if (name.isEmpty() || (expiry > 0 && !request.is(expiry, name))) {
                throw CommandException.SYNTAX;
            } else {
                expiry = i;
                if (!name.equals("KEEPTTL") && ++i == request.count()) {
                    throw CommandException.SYNTAX;
                }
            }
        }
        ManyStrings arguments = new ManyStrings(end, condition, expiry);
        int time = expiry + 1;
        if (arguments.hasTime(request)
                && Numbers.parseLong(request.array(), request.offset(time), request.size(time)) <= 0) {
            throw new CommandException("ERR invalid expire time in 'msetex' command");
        }
        return arguments;
    }

    /** Finds no keys if there are fewer pairs than the request says. */
    public static void keys(Request request, IntConsumer keys) {
        long count = Numbers.longOr(request, 1, 0);
        for (int i = 0; i < count && count <= (request.count() - FIRST) / 2; i++) {
            keys.accept(FIRST + 2 * i);
        }
    }

    private static String expiryAt(Request request, int index) {
        for (String name : EXPIRIES) {
            if (request.is(index, name)) {
                return name;
            }
        }
        return "";
    }

    public int keyCount() {
        return (end - FIRST) / 2;
    }

    public boolean hasTime(Request request) {
        return expiry > 0 && !request.is(expiry, "KEEPTTL");
    }

    /** Whether the keys are set, given how many of them exist. A key that is named twice counts twice. */
    public boolean isMetBy(long existingCount) {
        return switch (condition) {
            case ANY -> true;
            case NONE -> existingCount == 0;
            case ALL -> existingCount == keyCount();
        };
    }
}
