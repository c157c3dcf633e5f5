package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.Plan;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Gets the records of a pipeline's next requests many at a time: from memory into the processor's cache, or from other
 * replicas. Confined to its thread.
 */
public final class LookAhead {

    /** Requests behind one that waits whose records are fetched with its own. */
    private static final int FETCHED_MAX = 63;

    /** Half of a batch, because the job that is taken last may add up to so many keys. */
    private static final int JOBS_AHEAD = Execution.PREFETCH_MAX / 2;

    private final CommandTable table;
    private final Call call;
    private final Plan fetched;
    private final RequestPreview preview = new RequestPreview(Execution.PREFETCH_MAX);
    private final RequestPreview fetchPreview = new RequestPreview(FETCHED_MAX);

    LookAhead(CommandTable table, Call call) {
        this.table = table;
        this.call = call;
        this.fetched = new Plan(call);
    }

    /** The bytes that were looked at may have changed. */
    void forget() {
        call.expected().clear();
    }

    /** Brings the records of a connection's next requests closer. Returns how many requests it has looked at. */
    public int look(RequestDecoder decoder, int database) {
        if (decoder.bufferedBytes() == 0) {
            return 0;
        }
        decoder.preview(preview);
        if (preview.count() > 1) {
            call.expected().expect(preview, database, table);
        }
        return preview.count();
    }

    /** Adds the first key that one client has sent to those that {@link #prefetchGathered} brings closer. */
    public void gather(RequestPreview ofClient, int database) {
        call.expected().gather(ofClient, database, table);
    }

    public void prefetchGathered() {
        call.expected().prefetch();
    }

    /** Brings the records of some queued jobs closer. Returns how many jobs it has taken. */
    public int prefetch(Iterator<Job> jobs) {
        int count = 0;
        for (fetched.begin(); jobs.hasNext() && count < JOBS_AHEAD && fetched.size() < JOBS_AHEAD; count++) {
            Job job = jobs.next();
            if (job.queued() == null
                    && (Plan.hasOneKey(job.command()) || job.request().count() <= JOBS_AHEAD)) {
                fetched.addKeys(job.command(), job.request(), job.caller().database());
            }
        }
        call.execution().ahead().prefetch(fetched.keys(), Math.min(fetched.size(), Execution.PREFETCH_MAX));
        return count;
    }

    /**
     * Has the keys of the reads among the next requests fetched together with those of a job that waits.
     *
     * @param isWritten tells the slots that earlier jobs of the pipeline may still change
     */
    public void fetchWith(Job job, RequestDecoder decoder, IntPredicate isWritten) {
        // A tracked key has to be remembered before it is read.
        if (job.queued() != null || job.tracker() != null || decoder.bufferedBytes() == 0) {
            return;
        }
        RequestPreview next = fetchPreview;
        decoder.preview(next);
        fetched.begin();
        int i = 0;
        for (; i < next.count(); i++) {
            Command command = table.find(next.array(), next.nameOffset(i), next.nameSize(i));
            if (command == null || next.size(i) < 0 || mayChangeConnection(command)) {
                break;
            }
            boolean reads =
                    command.has(CommandFlag.READONLY) && !command.has(CommandFlag.WORKER) && command.firstKey() == 1;
            if (reads && !isWritten.test(HashSlot.of(next.array(), next.offset(i), next.size(i)))) {
                fetched.addKey(job.caller().database(), next.array(), next.offset(i), next.size(i));
            }
        }
        fetch(job.client(), i);
    }

    /** Reads that follow {@code RT.CONSISTENCY} or {@code CLIENT TRACKING} must not use what was fetched before it. */
    private static boolean mayChangeConnection(Command command) {
        return command.firstKey() == 0 && !command.has(CommandFlag.READONLY) && !command.has(CommandFlag.WRITE);
    }

    /** The same for requests that are jobs already. */
    public void fetchWith(Job job, List<Job> later, IntPredicate isWritten) {
        int count = Math.min(later.size(), FETCHED_MAX);
        fetched.begin();
        for (Job read : later.subList(0, count)) {
            Request request = read.request();
            if (read.isRead()
                    && Plan.hasOneKey(read.command())
                    && !isWritten.test(HashSlot.of(request.array(), request.offset(1), request.size(1)))) {
                fetched.addKeys(read.command(), request, read.caller().database());
            }
        }
        fetch(job.client(), count);
    }

    private void fetch(ClientState client, int commands) {
        call.execution().fetcher().fetchAhead(client, fetched.keys(), fetched.size(), commands);
    }
}
