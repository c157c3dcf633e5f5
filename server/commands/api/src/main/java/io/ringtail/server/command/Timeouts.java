package io.ringtail.server.command;

import io.ringtail.protocol.Request;

/** Reads how long a command may wait, as milliseconds; 0 is for ever. Pure. */
public final class Timeouts {
    /** The present time can be added to it. */
    private static final long MILLIS_MAX = Long.MAX_VALUE - (1L << 42);

    private Timeouts() {}

    public static long ofSeconds(Request request, int index) {
        double seconds = Doubles.parse(request.array(), request.offset(index), request.size(index));
        if (Double.isNaN(seconds)) {
            throw new CommandException("ERR timeout is not a float or out of range");
        }
        return checked((long) Math.ceil(seconds * 1000));
    }

    public static long ofMillis(Request request, int index) {
        if (!Numbers.isLong(request.array(), request.offset(index), request.size(index))) {
            throw new CommandException("ERR timeout is not an integer or out of range");
        }
        return checked(Numbers.parseLong(request.array(), request.offset(index), request.size(index)));
    }

    private static long checked(long millis) {
        if (millis < 0 || millis > MILLIS_MAX) {
            throw new CommandException(millis < 0 ? "ERR timeout is negative" : "ERR timeout is out of range");
        }
        return millis;
    }
}
