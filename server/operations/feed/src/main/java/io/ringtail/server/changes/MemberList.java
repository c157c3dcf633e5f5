package io.ringtail.server.changes;

import io.ringtail.cluster.changes.ListReader;
import io.ringtail.engine.changes.ChangePosition;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What one reader knows of one member's change list. Confined to the reader's loop. */
final class MemberList {

    /** A question, and the round that has taken its answer. */
    record Asked(long nanos, long round) {}

    final long memberId;
    final ListReader<Asked> reader;

    /** All that the member had stored at this time has been taken from its list. */
    long readThroughNanos;

    SortedMap<Integer, Long> floors = new TreeMap<>();
    boolean isAsked;

    /** When the last question was sent. */
    long askedNanos;

    /** An answer that no round has taken yet. */
    @Nullable
    NamePage page;

    MemberList(long memberId, ChangePosition position, long readThroughNanos) {
        this.memberId = memberId;
        reader = new ListReader<>(position);
        this.readThroughNanos = readThroughNanos;
    }

    /** Goes on behind a page. Returns the first round whose reads have come after all changes of the page. */
    long pass(NamePage taken, long round) {
        ListReader.Progress<Asked> progress = reader.pass(taken.header(), new Asked(askedNanos, round));
        if (taken.header().mayLackWrites()) {
            // What the member regains later lies behind the reader's goal.
            reader.skipTo(reader.position());
        } else if (progress.readThrough() instanceof Asked asked) {
            readThroughNanos = asked.nanos;
        }
        floors = taken.floors();
        page = null;
        return progress.after().round;
    }
}
