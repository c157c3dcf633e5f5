package io.ringtail.server.command.data;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;

/**
 * The arithmetic of expiry arguments: seconds or milliseconds, from now or from 1970, to milliseconds since 1970. Pure.
 *
 * <p>Two rules exist. Options that give a value its expiry ({@code SET … EX}) want a time above zero; the
 * {@code EXPIRE} family takes any, because a past one deletes.
 */
public final class ExpireTime {
    private ExpireTime() {}

    /**
     * When a value given such an argument ends.
     *
     * @param relative whether the argument counts from now
     * @throws CommandException when the argument is no integer, not above zero, or beyond 64 bits
     */
    public static long ofOption(Call call, int index, boolean seconds, boolean relative, String command) {
        long time = call.integer(index);
        if (time <= 0) {
            throw invalid(command);
        }
        return absolute(time, seconds, relative ? call.data().lifetimeStartMillis() : 0, command);
    }

    /** Whether an argument is {@code EX}, {@code PX}, {@code EXAT} or {@code PXAT}. */
    public static boolean isNamed(Call call, int index) {
        return call.is(index, "EX") || call.is(index, "PX") || call.is(index, "EXAT") || call.is(index, "PXAT");
    }

    /** {@link #ofOption} of the time behind such an argument. */
    public static long ofNamed(Call call, int name, String command) {
        boolean seconds = call.is(name, "EX") || call.is(name, "EXAT");
        return ofOption(call, name + 1, seconds, call.is(name, "EX") || call.is(name, "PX"), command);
    }

    /** When a key given such an argument ends; may be past, or negative. */
    static long ofCommand(Call call, int index, boolean seconds, boolean relative, String command) {
        long time = call.integer(index);
        // A time that is not above zero deletes at once, whichever clock is right.
        long nowMillis = time > 0 ? call.data().lifetimeStartMillis() : call.data().nowMillis();
        return absolute(time, seconds, relative ? nowMillis : 0, command);
    }

    private static long absolute(long time, boolean seconds, long baseMillis, String command) {
        long millis = time;
        if (seconds) {
            if (time > Long.MAX_VALUE / 1000 || time < Long.MIN_VALUE / 1000) {
                throw invalid(command);
            }
            millis = time * 1000;
        }
        if (millis > Long.MAX_VALUE - baseMillis) {
            throw invalid(command);
        }
        return millis + baseMillis;
    }

    private static CommandException invalid(String command) {
        return new CommandException("ERR invalid expire time in '" + command + "' command");
    }
}
