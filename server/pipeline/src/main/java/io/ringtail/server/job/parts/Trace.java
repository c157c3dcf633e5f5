package io.ringtail.server.job.parts;

import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.CommandErrors;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code RT.TRACE}: its one part is the traced command. The reply is the command's own, and beside it a map of who
 * carried it out, of what epoch, and what happened. A read is traced as a read of all the replicas that it needs,
 * without the short cut of showing first what is here. Confined to its job's event loop.
 */
public final class Trace implements Parts {

    private final Services services;
    private final Caller caller;
    private final Request traced;
    private final RequestTrace trace = new RequestTrace(System::nanoTime);
    private byte[] reply = {};

    public Trace(Services services, Caller caller, Request traced) {
        this.services = services;
        this.caller = caller;
        this.traced = traced;
    }

    /** Why a client cannot have a request traced; null if it can. */
    public static @Nullable String refusal(Services services, @Nullable Session session, Request traced) {
        Command command = services.table().resolve(traced);
        if (command == null) {
            return CommandErrors.unknownCommand(traced);
        }
        if (!command.usesNamedKeysOnly()) {
            return "ERR " + command.fullName()
                    + " cannot be traced: only commands that read or write the keys they name can";
        }
        if (session == null || !command.takes(traced.count())) {
            return null;
        }
        String denial = services.security().refusal(session, command, traced);
        return denial == null ? services.quotas().refusal(command, traced) : denial;
    }

    @Override
    public List<Part> next(List<byte[]> replies) {
        Command command = Objects.requireNonNull(services.table().resolve(traced));
        if (replies.isEmpty() && command.takes(traced.count())) {
            return List.of(Part.of(caller.database(), traced));
        }
        reply = replies.isEmpty() ? Job.errorReply(CommandErrors.wrongArity(command)) : replies.getFirst();
        return List.of();
    }

    @Override
    public RequestTrace trace() {
        return trace;
    }

    @Override
    public byte[] reply() {
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(caller.protocolVersion());
        out.arrayHeader(2);
        out.raw(reply, 0, reply.length);
        ClusterView cluster = services.data().cluster();
        long epoch = cluster == null || !cluster.node().isMember()
                ? 0
                : cluster.node().ring().epoch();
        List<List<Object>> steps = new ArrayList<>();
        for (RequestTrace.Step step : trace.steps()) {
            String member = step.memberId() == 0 ? "" : NodeIds.name(step.memberId());
            steps.add(List.of(step.nanos() / 1000, member, step.what(), step.detail()));
        }
        new Fields()
                .add("coordinator", NodeIds.name(services.data().nodeId()))
                .add("epoch", epoch)
                .add("lost-steps", trace.lostCount())
                .add("steps", steps)
                .writeTo(out);
        return out.takeBytes();
    }
}
