package io.ringtail.server.command.stream;

import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the ids that arguments name. Pure. */
final class StreamIds {
    static final CommandException INVALID =
            new CommandException("ERR Invalid stream ID specified as stream command argument");

    private static final int TEXT_SIZE_MAX = 127;

    private StreamIds() {}

    /** {@code millis-sequence}, or {@code millis} with the sequence 0. */
    static StreamId exact(Call call, int index) {
        return parse(call.quoted(index), 0);
    }

    /** Also {@code -} and {@code +}, the least and the greatest id. */
    static StreamId orEnd(Call call, int index, long missingSequence) {
        if (call.is(index, "-") || call.is(index, "+")) {
            return call.is(index, "-") ? StreamId.ZERO : StreamId.MAX;
        }
        return parse(call.quoted(index), missingSequence);
    }

    /** The first or the last id of an interval. An id behind {@code (} is left out. */
    static StreamId bound(Call call, int index, boolean isLast) {
        String text = call.quoted(index);
        if (!text.startsWith("(")) {
            return orEnd(call, index, isLast ? -1 : 0);
        }
        StreamId excluded = parse(text.substring(1), isLast ? -1 : 0);
        if (excluded.equals(isLast ? StreamId.ZERO : StreamId.MAX)) {
            throw new CommandException("ERR invalid " + (isLast ? "end" : "start") + " ID for the interval");
        }
        return isLast ? excluded.previous() : excluded.next();
    }

    /** The arguments {@code [first, end)}. */
    static List<StreamId> between(Call call, int first, int end) {
        return IntStream.range(first, end).mapToObj(index -> exact(call, index)).toList();
    }

    static StreamId parse(String text, long missingSequence) {
        StreamId id = maybeParse(text, missingSequence);
        if (id == null) {
            throw INVALID;
        }
        return id;
    }

    /** Digits of other scripts count as letters. */
    private static boolean hasLetter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > '9') {
                return true;
            }
        }
        return false;
    }

    static @Nullable StreamId maybeParse(String text, long missingSequence) {
        int dash = text.indexOf('-');
        if (text.length() > TEXT_SIZE_MAX || hasLetter(text)) {
            return null;
        }
        try {
            return new StreamId(
                    Long.parseUnsignedLong(text, 0, dash < 0 ? text.length() : dash, 10),
                    dash < 0 ? missingSequence : Long.parseUnsignedLong(text, dash + 1, text.length(), 10));
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
