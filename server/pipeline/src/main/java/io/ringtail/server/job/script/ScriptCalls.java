package io.ringtail.server.job.script;

import io.ringtail.cluster.fetch.ScriptFindings;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.run.CommandErrors;
import io.ringtail.server.job.run.MonitorFeed;
import io.ringtail.server.job.run.ScriptAbort;
import io.ringtail.server.job.run.WriteKinds;
import io.ringtail.server.script.LoggingHost;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Tracker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands that one run of a script calls. Each is checked, and its handler stages changes beside those of the
 * commands before it. Subclasses say on which thread. Used by one thread at a time.
 */
abstract class ScriptCalls implements LoggingHost {
    /** A command that is counted when it is sure not to be run again. A refused one has negative nanoseconds. */
    private record Called(
            @Nullable Command command, Request request, int database, long nanos, @Nullable String error) {}

    final Services services;
    final Invocation invocation;
    final Caller caller;
    final Origin origin;
    final ScriptFindings findings;
    /** Errors count at once only if the reply goes straight to a client. */
    private final boolean countsErrors;
    final Request request;
    final @Nullable Tracker tracker;

    private final Command outer;
    private final List<Called> uncounted = new ArrayList<>();
    private int database;
    private boolean hasRead;
    private boolean hasWritten;
    private long writtenBytes;
    private @Nullable String lastError;

    ScriptCalls(ScriptContext here, Job job, Command outer, Invocation invocation, Request request) {
        this.services = here.run.services();
        this.outer = outer;
        this.invocation = invocation;
        this.request = request;
        caller = job.caller();
        origin = job.origin();
        findings = job.client().findings().scripts();
        countsErrors = job.session() != null;
        tracker = job.tracker();
        database = here.call.database();
    }

    /** Has a command that the script may call carried out by {@link #stage}. */
    abstract byte[] carryOut(Command command, Request called, int protocolVersion);

    @Override
    public ByteBuffer call(Request called, int protocolVersion) {
        Command command = services.table().resolve(called);
        String refusal = refusal(command, called);
        if (command == null || refusal != null) {
            uncounted.add(new Called(command, called, database, -1, refusal));
            return ByteBuffer.wrap(("-" + refusal + "\r\n").getBytes(StandardCharsets.US_ASCII));
        }
        if (tracker != null && tracker.remembers() && command.has(CommandFlag.READONLY)) {
            if (!hasRead) {
                hasRead = true;
                services.messaging().tracking().remember(tracker, outer, request);
            }
            services.messaging().tracking().remember(tracker, command, called);
        }
        return ByteBuffer.wrap(carryOut(command, called, protocolVersion));
    }

    private @Nullable String refusal(@Nullable Command command, Request called) {
        if (command == null || (command.subcommandIndex() != null && called.count() > 1)) {
            return "ERR Unknown Redis command called from script";
        }
        if (!command.takes(called.count())) {
            return "ERR Wrong number of args calling Redis command from script";
        }
        if (!services.scripts().mayCall(command)) {
            return "ERR This Redis command is not allowed from script";
        }
        return invocation.isReadOnly() && (command.has(CommandFlag.WRITE) || command.has(CommandFlag.PUBLISHES))
                ? "ERR Write commands are not allowed from read-only scripts."
                : services.security().refusalInScript(caller.inDatabase(database), command, called);
    }

    @Override
    public Permission permission(Request called) {
        Command command = services.table().resolve(called);
        if (command == null) {
            return Permission.UNKNOWN_COMMAND;
        }
        // Keys cannot be found among too few arguments.
        boolean isAllowed = command.takes(called.count())
                ? Security.check(caller.inDatabase(database), command, called) == null
                : !caller.isRestricted();
        return isAllowed ? Permission.ALLOWED : Permission.DENIED;
    }

    int database() {
        return database;
    }

    /**
     * Runs a handler on this thread, and returns its reply. The script hears of errors that Redis would have, too. All
     * others, such as a missing quorum, are thrown and end the script.
     */
    byte[] stage(ScriptContext here, Command command, Request called, int protocolVersion) {
        Call call = here.call;
        ReplyWriter out = here.replies;
        int published = call.messages().count();
        long startNanos = call.clockNanos();
        String error = null;
        out.protocolVersion(protocolVersion);
        call.inScript(services.scripts().memoryBytes());
        try {
            if (command.has(CommandFlag.WRITE)) {
                checkRoom(call, command, called);
            }
            here.expectKeys(command, called, database);
            call.begin(command, called, out, database).run(command);
            call.execution().overlay.keep(Savepoint.COMMAND);
            database = call.database();
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            here.run.rollBack(Savepoint.COMMAND, published);
            out.release();
            if (!CommandErrors.isAsInRedis(e)) {
                throw e;
            }
            error = String.valueOf(e.getMessage());
            out.error(error);
        } finally {
            call.inScript(0);
        }
        call.startClock();
        uncounted.add(new Called(command, called, database, call.clockNanos() - startNanos, error));
        return out.takeBytes();
    }

    /** In a cluster the replicas decide at the commit. A refusal ends the script, and drops its changes. */
    private void checkRoom(Call call, Command command, Request called) {
        if (services.quotas().refusal(command, called) instanceof String overQuota) {
            throw new ScriptAbort(overQuota);
        }
        WriteKind kind = WriteKinds.inScript(command, invocation.mayAddWhenFull(hasWritten));
        writtenBytes += WriteKinds.bytesOf(called);
        String refusal = call.execution().isDistributed() ? null : services.data().writeRefusal(kind, writtenBytes);
        if (refusal != null) {
            throw new WriteRefusedException(refusal);
        }
        findings.called(kind);
        hasWritten = true;
    }

    /** Counts the commands called so far, and shows them to those who monitor. */
    void countCalls(ScriptContext here) {
        for (Called called : uncounted) {
            lastError = called.error;
            if (called.command != null && called.nanos >= 0) {
                here.run.statistics().count(
                        origin, caller, called.command, called.request, called.nanos, called.error != null);
                MonitorFeed.sendOfScript(services, called.database, called.request);
            } else {
                here.run.statistics().rejected(called.command);
            }
            if (called.error != null && countsErrors) {
                here.run.statistics().error(called.command, called.error);
            }
        }
        uncounted.clear();
    }

    /** The script has its reply. An error that a command has raised is counted once. */
    void ended(ScriptContext here, @Nullable String error) {
        countCalls(here);
        if (error != null) {
            here.run.statistics().metrics().failed(outer.index());
            if (countsErrors && (lastError == null || !error.startsWith(lastError))) {
                here.run.statistics().error(null, error);
            }
        }
    }
}
