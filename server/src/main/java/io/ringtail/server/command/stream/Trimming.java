package io.ringtail.server.command.stream;

import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import org.jspecify.annotations.Nullable;

/** The options by which {@code XADD} and {@code XTRIM} shorten a stream. Made for one command. */
final class Trimming {
    /** Batches that an approximate trim removes at most, unless it has a limit. */
    private static final int BATCHES_MAX = 100;

    private static final int BATCH_MAX = 10_000;

    private final Call call;
    private long lengthMax = -1;
    private @Nullable StreamId leastId;
    private boolean isApproximate;
    private long limit = -1;

    Trimming(Call call) {
        this.call = call;
    }

    private boolean isAsked() {
        return lengthMax >= 0 || leastId != null;
    }

    /** Reads the option at an argument. Returns how many arguments it has; 0 if it is none. */
    int read(int index) {
        int left = call.count() - index - 1;
        if (left > 0 && call.is(index, "LIMIT")) {
            limit = notNegative(index + 1, "LIMIT");
            return 2;
        }
        if (left == 0 || !(call.is(index, "MAXLEN") || call.is(index, "MINID"))) {
            return 0;
        }
        if (isAsked()) {
            throw wrong("MAXLEN and MINID options at the same time are not compatible");
        }
        isApproximate = left > 1 && call.is(index + 1, "~");
        int threshold = isApproximate || (left > 1 && call.is(index + 1, "=")) ? index + 2 : index + 1;
        if (call.is(index, "MAXLEN")) {
            lengthMax = notNegative(threshold, "MAXLEN");
        } else {
            leastId = StreamIds.exact(call, threshold);
        }
        return threshold + 1 - index;
    }

    private long notNegative(int index, String option) {
        if (call.integer(index) < 0) {
            throw new CommandException("ERR The " + option + " argument must be >= 0.");
        }
        return call.integer(index);
    }

    private static CommandException wrong(String why) {
        return new CommandException("ERR syntax error, " + why);
    }

    void check(boolean isNeeded) {
        if (limit > 0 && !isAsked()) {
            throw wrong("LIMIT cannot be used without specifying a trimming strategy");
        }
        if (isNeeded && !isAsked()) {
            throw wrong("XTRIM must be called with a trimming strategy");
        }
        if (limit >= 0 && !isApproximate) {
            throw wrong("LIMIT cannot be used without the special ~ option");
        }
    }

    /** Returns how many entries it has removed. An approximate trim removes whole batches, or everything. */
    long trim(OpenStream stream) {
        if (!isAsked()) {
            return 0;
        }
        long removed = leastId != null ? stream.countBefore(leastId) : Math.max(0, stream.size() - lengthMax);
        if (isApproximate) {
            long batch = Math.clamp(call.typeSettings().trimmedTogether(), 1, BATCH_MAX);
            removed = limit == 0 ? removed : Math.min(removed, limit > 0 ? limit : BATCHES_MAX * batch);
            long gone = stream.entriesAdded() - stream.size();
            removed = removed == stream.size() ? removed : Math.max(0, removed - Math.floorMod(gone + removed, batch));
        }
        stream.remove(0, removed);
        return removed;
    }
}
