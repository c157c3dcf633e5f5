package io.ringtail.server.job.run;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Stripes;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.session.WatchedKey;
import java.util.function.IntConsumer;

/**
 * Finds the stripes of the write lock that a job's named keys lie in. A key that the job does not name is added when
 * the job comes to it. Reused; confined to its thread.
 */
public final class JobStripes {

    /** The records of a request may take several times its bytes. */
    private static final int GROWTH = 4;

    private final boolean isStriped;
    private final IntConsumer adder = this::addKey;
    private Request request = Request.of(new byte[0]);
    private long found;

    public JobStripes(boolean isStriped) {
        this.isStriped = isStriped;
    }

    /** Returns {@link Stripes#ANY} if the job names no key. */
    public long of(Job job) {
        return !isStriped || needsWhole(job) ? Stripes.ALL : ofKeys(job);
    }

    /** A client that is not to hear of its own writes knows them by their versions, which must then be in a row. */
    private static boolean needsWhole(Job job) {
        return job.findings().has(Finding.NEEDS_ALL_STRIPES)
                || job.findings().isLong()
                || (job.tracker() != null && job.tracker().noLoop)
                || job.bytes() > Stripes.BYTES_MAX / GROWTH;
    }

    private long ofKeys(Job job) {
        found = Stripes.ANY;
        QueuedTransaction queued = job.queued();
        if (queued == null) {
            add(job.command(), job.request());
            return found;
        }
        for (int i = 0; i < queued.count(); i++) {
            add(queued.command(i), queued.request(i));
        }
        for (WatchedKey watched : queued.watched()) {
            found |= Stripes.ofSlot(HashSlot.of(watched.key(), 0, watched.key().length));
        }
        return found;
    }

    private void add(Command command, Request of) {
        Request none = request;
        request = of;
        KeyPositions.forEach(command, of, adder);
        // A request may be large.
        request = none;
    }

    private void addKey(int index) {
        found |= Stripes.ofSlot(HashSlot.of(request.array(), request.offset(index), request.size(index)));
    }
}
