package io.ringtail.server.job.script;

import io.ringtail.lua.Host;
import io.ringtail.lua.Interpreter;
import io.ringtail.lua.Script;
import io.ringtail.lua.ScriptException;
import io.ringtail.lua.ScriptFlag;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.job.run.ScriptAbort;
import io.ringtail.server.script.Libraries;
import io.ringtail.server.script.ScriptCache;
import io.ringtail.server.script.Scripts;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What {@code EVAL}, {@code FCALL} or a relative asks for: a script or a function, checked against its flags.
 *
 * @param isNew whether the script is not in the cache yet
 */
record Invocation(
        @Nullable Script script,
        Libraries.@Nullable Callable function,
        int keyCount,
        boolean isReadOnly,
        boolean isNew) {
    private static final int FIRST_KEY = 3;
    private static final CommandException NO_SCRIPT =
            new CommandException("NOSCRIPT No matching script. Please use EVAL.");

    /** @throws ScriptException if the first line of a new script is malformed */
    static Invocation of(Scripts scripts, Command command, Call call) {
        if (command.name().startsWith("fcall")) {
            return ofFunction(scripts, command, call);
        }
        Request request = call.request();
        int keyCount = keyCount(call);
        Scripts.checkCodeSize(request.size(1));
        boolean isByDigest = command.name().startsWith("evalsha");
        Script known = scripts.cache()
                .find(isByDigest ? call.text(1) : Script.sha(request.array(), request.offset(1), request.size(1)));
        if (known == null && isByDigest) {
            scripts.awaitOthersCode();
            throw NO_SCRIPT;
        }
        Script script = known == null ? Script.of(call.bytes(1)) : known;
        boolean isReadOnly =
                script.hasShebang() ? checkFlags(script.flags(), command, call) : command.has(CommandFlag.READONLY);
        return new Invocation(script, null, keyCount, isReadOnly, known == null);
    }

    private static Invocation ofFunction(Scripts scripts, Command command, Call call) {
        Request request = call.request();
        // What this node has kept may have been replaced while it was down.
        scripts.awaitOthersCode();
        Libraries.Callable found = scripts.libraries().find(call.text(1));
        if (found == null) {
            throw new CommandException("ERR Function not found");
        }
        if (!Numbers.isLong(request.array(), request.offset(2), request.size(2))) {
            throw new CommandException("ERR Bad number of keys provided");
        }
        return new Invocation(null, found, keyCount(call), checkFlags(found.function().flags(), command, call), false);
    }

    private static int keyCount(Call call) {
        long count = call.integer(2);
        if (count > call.count() - FIRST_KEY) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        if (count < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
        return (int) count;
    }

    /** Returns whether the script may only read. */
    private static boolean checkFlags(Set<ScriptFlag> flags, Command command, Call call) {
        if (flags.contains(ScriptFlag.NO_CLUSTER) && call.execution().isDistributed()) {
            throw new CommandException("ERR Can not run script on cluster, 'no-cluster' flag is set.");
        }
        if (!flags.contains(ScriptFlag.NO_WRITES) && command.has(CommandFlag.READONLY)) {
            throw new CommandException("ERR Can not execute a script with write flag using *_ro command.");
        }
        return flags.contains(ScriptFlag.NO_WRITES);
    }

    /** @param hasWritten whether the script has called a writing command already */
    boolean mayAddWhenFull(boolean hasWritten) {
        if (script == null) {
            return Objects.requireNonNull(function).function().flags().contains(ScriptFlag.ALLOW_OOM);
        }
        return script.hasShebang() ? script.flags().contains(ScriptFlag.ALLOW_OOM) : hasWritten;
    }

    /** Runs it and writes one reply. Returns the reply's text if that is an error. */
    @Nullable String run(Interpreter lua, ScriptCache cache, Request request, Host host, ReplyWriter out) {
        try {
            if (function != null) {
                return lua.call(function.library(), function.function(), request, FIRST_KEY, keyCount, host, out);
            }
            Script code = Objects.requireNonNull(script);
            if (isNew) {
                lua.compile(code, host);
                cache.add(code, false);
            }
            return lua.run(code, request, FIRST_KEY, keyCount, host, out);
        } catch (ScriptException e) {
            if (e.isOutOfMemory()) {
                // Redis has no such limit, so the script does not expect to end here.
                throw new ScriptAbort(e.getMessage());
            }
            out.error(e.getMessage());
            return e.getMessage();
        }
    }
}
