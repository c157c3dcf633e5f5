package io.ringtail.cluster.quorum;

import java.util.List;

/**
 * Turns a {@link Failure} into Redis' error text, and back. Pure.
 *
 * <p>SUBMIT_REPLY carries these texts, and released nodes compare them. So the code {@code TIMEOUT} and the text of
 * {@link Failure#MOVED} must never change.
 */
public final class FailureTexts {

    private static final String NO_REPLICAS = "NOREPLICAS ";
    private static final String TIMEOUT = "TIMEOUT ";
    private static final String UNKNOWN = TIMEOUT + "the outcome of this write is unknown: ";
    private static final String NOT_WRITTEN = "; nothing was written";
    private static final List<Failure> WITH_FIXED_TEXT = List.of(Failure.MOVED, Failure.NO_MEMORY);

    private FailureTexts() {}

    /** The error reply, without its minus and its line end. */
    public static String of(Failure failure) {
        return switch (failure) {
            case Failure.Refused(String reason) -> NO_REPLICAS + reason + NOT_WRITTEN;
            case Failure.Moved _ -> NO_REPLICAS + "the leader of this key has changed" + NOT_WRITTEN;
            case Failure.NoReplicas(String shortfall) -> NO_REPLICAS + shortfall;
            case Failure.NoMemory _ -> "OOM there is no memory for this command now";
            case Failure.Unknown(String reason) -> UNKNOWN + reason;
            case Failure.TimedOut(String what) -> TIMEOUT + what;
            case Failure.Other(String reply) -> reply;
        };
    }

    /** The failure that an error text stands for. {@link #of} makes the same text of it again. */
    public static Failure parse(String text) {
        for (Failure failure : WITH_FIXED_TEXT) {
            if (text.equals(of(failure))) {
                return failure;
            }
        }
        if (text.startsWith(UNKNOWN)) {
            return new Failure.Unknown(text.substring(UNKNOWN.length()));
        }
        if (text.startsWith(TIMEOUT)) {
            return new Failure.TimedOut(text.substring(TIMEOUT.length()));
        }
        if (!text.startsWith(NO_REPLICAS)) {
            return new Failure.Other(text);
        }
        String rest = text.substring(NO_REPLICAS.length());
        return rest.endsWith(NOT_WRITTEN)
                ? new Failure.Refused(rest.substring(0, rest.length() - NOT_WRITTEN.length()))
                : new Failure.NoReplicas(rest);
    }
}
