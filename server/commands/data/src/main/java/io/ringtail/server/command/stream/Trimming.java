package io.ringtail.server.command.stream;

import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Ranks;
import java.util.ArrayList;
import java.util.List;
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
    private @Nullable References references;

    Trimming(Call call) {
        this.call = call;
    }

    private boolean isAsked() {
        return lengthMax >= 0 || leastId != null;
    }

    /** Reads the option at an argument. Returns how many arguments it has; 0 if it is none. */
    int read(int index) {
        int left = call.count() - index - 1;
        References named = references == null ? References.at(call.request(), index) : null;
        if (named != null) {
            references = named;
            return 1;
        }
        if (left > 0 && call.is(index, "LIMIT")) {
            limit = call.integerAtLeast(index + 1, 0, "ERR The LIMIT argument must be >= 0.");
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
            lengthMax = call.integerAtLeast(threshold, 0, "ERR The MAXLEN argument must be >= 0.");
        } else {
            leastId = StreamIds.exact(call, threshold);
        }
        return threshold + 1 - index;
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

    /** Throws while a node is too old for the options. */
    void checkUpgraded(OpenStream stream, String command) {
        if (references != null) {
            stream.checkUpgraded(command + " with " + references);
        }
    }

    /** Returns how many entries it has removed. An approximate trim removes whole batches, or everything. */
    long trim(OpenStream stream) {
        if (!isAsked()) {
            return 0;
        }
        long removed = leastId != null ? stream.countBefore(leastId) : Math.max(0, stream.size() - lengthMax);
        if (references != null && references != References.KEEPREF) {
            long most = isApproximate ? Math.min(removed, limitInBatches(stream)) : removed;
            return references == References.DELREF ? trimWithReferences(stream, most) : trimAcknowledged(stream, most);
        }
        if (isApproximate) {
            long batch = batch();
            removed = limit == 0 ? removed : Math.min(removed, limit > 0 ? limit : BATCHES_MAX * batch);
            long gone = stream.entriesAdded() - stream.size();
            removed = removed == stream.size() ? removed : Math.max(0, removed - Math.floorMod(gone + removed, batch));
        }
        stream.remove(0, removed);
        return removed;
    }

    private long batch() {
        return Math.clamp(call.typeSettings().trimmedTogether(), 1, BATCH_MAX);
    }

    /** With {@code DELREF} and {@code ACKED}, Redis may end within a batch, but begins none that exceeds the limit. */
    private long limitInBatches(OpenStream stream) {
        long most = limit > 0 ? limit : BATCHES_MAX * batch();
        if (limit == 0 || most >= stream.size()) {
            return Long.MAX_VALUE;
        }
        return Math.max(0, most - Math.floorMod(stream.entriesAdded() - stream.size() + most, batch()));
    }

    /** An entry that was deleted before stays pending, as in Redis. */
    private static long trimWithReferences(OpenStream stream, long count) {
        if (count == 0) {
            return 0;
        }
        StreamId first = stream.firstId();
        StreamId last = stream.idAt(count - 1);
        long visited = count;
        for (ConsumerGroup group : stream.groups()) {
            List<Pending> pending = group.pendingOf(null, first, last);
            visited += pending.size();
            stream.maybeTakeLong(visited);
            List<StreamId> ids = pending.stream().map(Pending::id).toList();
            ids.stream().filter(id -> stream.indexOf(id) >= 0).forEach(group::acknowledge);
        }
        stream.remove(0, count);
        return count;
    }

    /** Removes the runs of entries that lie between the pending ones. */
    private long trimAcknowledged(OpenStream stream, long most) {
        if (most == 0) {
            return 0;
        }
        List<ConsumerGroup> groups = stream.groups();
        long end = leastId != null ? stream.countBefore(leastId) : stream.size();
        for (ConsumerGroup group : groups) {
            end = Math.min(end, stream.countThrough(group.deliveredId()));
        }
        List<Ranks> runs = new ArrayList<>();
        long removed = 0;
        for (long from = 0, visited = 0; from < end && removed < most; visited += groups.size()) {
            StreamId kept = firstPending(groups, stream.idAt(from));
            long to = kept == null ? end : Math.min(end, stream.countBefore(kept));
            Ranks run = new Ranks(from, to).limit(0, most - removed, false);
            if (run.count() > 0) {
                runs.add(run);
                removed += run.count();
            }
            stream.maybeTakeLong(visited + removed);
            from = kept == null ? end : stream.countThrough(kept);
        }
        runs.reversed().forEach(run -> stream.remove(run.from(), run.to()));
        return removed;
    }

    /** The least id from {@code first} on that is pending in any group; null if there is none. */
    private static @Nullable StreamId firstPending(List<ConsumerGroup> groups, StreamId first) {
        StreamId least = null;
        for (ConsumerGroup group : groups) {
            List<Pending> pending = group.pendingOf(null, first, least == null ? StreamId.MAX : least);
            least = pending.isEmpty() ? least : pending.getFirst().id();
        }
        return least;
    }
}
