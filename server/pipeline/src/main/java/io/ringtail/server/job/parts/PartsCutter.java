package io.ringtail.server.job.parts;

import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.run.Plan;
import io.ringtail.server.session.Parts;
import java.util.Map;

/** Cuts a job that has no leader into {@link Parts}, each of which commits by itself. Confined to its event loop. */
public final class PartsCutter {

    private static final Map<String, CollectionType> TYPES_OF_GROUPS = Map.of(
            "set", CollectionType.SET,
            "hash", CollectionType.HASH,
            "list", CollectionType.LIST,
            "sorted-set", CollectionType.SORTED_SET,
            "geo", CollectionType.SORTED_SET,
            "stream", CollectionType.STREAM);
    private final Call call;

    public PartsCutter(Call call) {

        this.call = call;
    }

    public JobState begin(Job job) {
        if (!job.client().pending.isEmpty()) {
            return Wait.BEHIND;
        }
        QueuedTransaction queued = job.queued();
        int database = job.caller().database();
        if (queued != null && !mayBeWritten(queued, database)) {
            return Wait.POSTPONED;
        }
        Parts parts = queued == null
                ? CommandParts.of(job.command(), job.request(), database, call.databaseCount())
                : new TransactionParts(job.caller(), queued, call.databaseCount());
        if (parts == null) {
            throw new CommandException("CROSSSLOT Keys in request don't hash to the same slot");
        }
        job.runInParts(parts);
        return new InParts(parts);
    }

    /** Throws before the first part if another is sure to be refused. False when that is not known yet. */
    private boolean mayBeWritten(QueuedTransaction queued, int firstDatabase) {
        Plan written = new Plan(call);
        int database = firstDatabase;
        try {
            for (int i = 0; i < queued.count(); i++) {
                Command command = queued.command(i);
                database = NamedDatabases.after(command.name(), queued.request(i), database, call.databaseCount());
                if (!command.has(CommandFlag.WRITE)) {
                    continue;
                }
                CollectionType type = TYPES_OF_GROUPS.getOrDefault(command.group(), command.moduleType());
                if (type != null) {
                    call.execution().owners().checkVersion(call.execution().client(), type);
                }
                written.begin()
                        .addKeys(command, queued.request(i), database)
                        .forEach(key -> call.execution()
                                .owners()
                                .checkWritable(call.execution().client(), key));
            }
            return true;
        } catch (Restart e) {
            return false;
        }
    }
}
