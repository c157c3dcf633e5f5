package io.ringtail.server.job.run;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.UsedKeys;
import io.ringtail.server.job.Origin;
import io.ringtail.server.metrics.ThreadMetrics;
import io.ringtail.server.session.Caller;
import org.jspecify.annotations.Nullable;

/** Counts the commands that one thread runs, and tells the slow log of slow ones. Confined to that thread. */
public final class Statistics {

    private final Services services;
    private final ThreadMetrics metrics;
    private final UsedKeys usedKeys;
    private final TrafficMeter traffic;

    Statistics(Services services, Call call) {
        this.services = services;
        metrics = services.metrics().newThread(services.table().indexed().size());
        usedKeys = new UsedKeys(services.metrics(), call);
        traffic = new TrafficMeter(services.metrics().traffic);
        call.uses(usedKeys);
    }

    public ThreadMetrics metrics() {
        return metrics;
    }

    /** Counts a command that was answered, with an error or without. */
    public void count(Origin origin, Caller caller, Command command, Request request, long nanos, boolean hasFailed) {
        if (!origin.isCounted()) {
            return;
        }
        metrics.called(command.index(), nanos);
        usedKeys.note(command, request);
        if (hasFailed) {
            metrics.failed(command.index());
        }
        if (origin.isLoggedIfSlow() && !command.has(CommandFlag.SKIP_SLOWLOG)) {
            logIfSlow(caller, request, nanos);
        }
        services.latencyEvents().record(command.has(CommandFlag.FAST) ? "fast-command" : "command", nanos);
    }

    /** Notes the sizes of a command that came from a client. The commands that a script calls have none. */
    void measure(Origin origin, Caller caller, Command command, Request request, long nanos, int replyBytes) {
        if (traffic.wants(request, replyBytes) && origin.isCounted()) {
            traffic.measure(caller, command, request, nanos, replyBytes);
        }
    }

    public void logIfSlow(Caller caller, Request request, long nanos) {
        if (services.slowLog().wants(nanos)) {
            services.slowLog().add(nanos / 1000, SlowLogArguments.of(request), caller.peer(), caller.name());
        }
    }

    public void rejected(@Nullable Command command) {
        if (command != null) {
            metrics.rejected(command.index());
        }
    }

    /** Counts an error that goes straight to a client. {@link ErrorReplies} counts the others. */
    public void error(@Nullable Command command, String error) {
        services.metrics().errors.count(error, ErrorReplies.access(command));
    }
}
