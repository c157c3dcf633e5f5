package io.ringtail.server.job.script;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.lua.Interpreter;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.run.Plan;
import io.ringtail.server.job.run.RunContext;
import org.jspecify.annotations.Nullable;

/** What one thread runs scripts with, and the commands that they call. Confined to the thread. */
final class ScriptContext {
    /** A script thread belongs to one server. */
    private static final ThreadLocal<@Nullable ScriptContext> OF_SCRIPT_THREAD = new ThreadLocal<>();

    final RunContext run;
    final Call call;

    /** For the commands that scripts call. */
    final ReplyWriter replies;

    private final Services services;
    private final Plan plan;
    private @Nullable Interpreter interpreter;

    ScriptContext(RunContext run) {
        this.run = run;
        services = run.services();
        call = run.call();
        plan = new Plan(call);
        replies = new ReplyWriter(new BufferMemory() {
            private long heldBytes;

            @Override
            public @Nullable String refusal(long bytes) {
                call.checkReplySize(heldBytes + bytes);
                return null;
            }

            @Override
            public void add(long bytes) {
                heldBytes += bytes;
            }
        });
    }

    /** Only on a script thread. */
    static ScriptContext ofScriptThread(Services services) {
        ScriptContext context = OF_SCRIPT_THREAD.get();
        if (context == null) {
            Execution execution =
                    services.scripts().threads().own(services.data().workerExecution());
            context = new ScriptContext(new RunContext(services, execution));
            OF_SCRIPT_THREAD.set(context);
        }
        return context;
    }

    Interpreter interpreter() {
        if (interpreter == null) {
            interpreter = services.scripts().newInterpreter();
        }
        return interpreter;
    }

    /** Has the keys of a command fetched together, so that its handler does not start again for each. */
    void expectKeys(Command command, Request called, int database) {
        if (call.execution().isDistributed()
                && plan.begin().addKeys(command, called, database).size() > 1) {
            call.data().expect(plan.keys(), plan.size());
        }
    }
}
