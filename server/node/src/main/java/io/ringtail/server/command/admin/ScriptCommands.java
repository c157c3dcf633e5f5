package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.SCRIPT;
import static io.ringtail.server.command.CommandFlag.WORKER;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.view.Pause;
import io.ringtail.lua.Script;
import io.ringtail.lua.ScriptException;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.script.LoggingHost;
import io.ringtail.server.script.ScriptThreads;
import io.ringtail.server.script.Scripts;

/** {@code SCRIPT}, and the entries of the commands that run scripts. Safe for concurrent use. */
record ScriptCommands(Scripts scripts) {
    private static final String GROUP = "scripting";

    /** Longer scripts are compiled by a worker; in a transaction, which cannot go to one, up to the second size. */
    private static final int ON_LOOP_BYTES = 4 << 10;

    private static final int IN_TRANSACTION_BYTES = 256 << 10;

    static void register(CommandTable table, Scripts scripts) {
        addRunning(table, "eval", "2.6.0", "a Lua script", "script");
        addRunning(table, "evalsha", "2.6.0", "a cached script", "sha1");
        addRunning(table, "fcall", "7.0.0", "a function", "function");
        ScriptCommands commands = new ScriptCommands(scripts);
        Subcommands script = container(table, "script", "2.6.0", "About Lua scripts.");
        add(script, "exists", -3, commands::exists, "Says which scripts are cached.", "sha1 [sha1 ...]");
        add(script, "flush", -2, commands::flush, "Empties the cache of every node.", "[ASYNC|SYNC]")
                .concern(Concern.always(Concern.Subject.CACHED_SCRIPTS));
        add(script, "kill", 2, call -> kill(scripts, call, false), "Ends the long scripts of every node.", "")
                .flags(ALLOW_BUSY, WORKER);
        add(script, "load", 3, commands::load, "Caches a script at every node.", "script");
        add(script, "show", 3, commands::show, "Answers a cached script.", "sha1");
        HelpText.addTo(script.container());
    }

    private static void addRunning(CommandTable table, String name, String since, String what, String first) {
        String syntax = first + " numkeys [key [key ...]] [arg [arg ...]]";
        CommandHandler none = _ -> {
            throw new IllegalStateException("the path runs scripts itself");
        };
        table.add(name, -3, none)
                .flags(SCRIPT, NOSCRIPT, WRITE)
                .keyFinder(KeyPositions.countedAt(2))
                .docs(GROUP, since, "Depends on the script", "Runs " + what + ".", syntax);
        table.add(name + "_ro", -3, none)
                .flags(SCRIPT, NOSCRIPT, READONLY)
                .keyFinder(KeyPositions.countedAt(2))
                .docs(GROUP, "7.0.0", "Depends on the script", "Runs " + what + " that only reads.", syntax);
    }

    static Subcommands container(CommandTable table, String name, String since, String summary) {
        return Subcommands.of(table, name, GROUP, since, summary).each("O(N), N bytes of code", NOSCRIPT);
    }

    static Command add(Subcommands to, String name, int arity, CommandHandler handler, String summary, String syntax) {
        CommandHandler answering = call -> {
            try {
                handler.run(call);
            } catch (ScriptException e) {
                throw new CommandException(e.getMessage());
            }
        };
        return to.add(name, arity, answering, summary, syntax);
    }

    private void exists(Call call) {
        if (!call.job().isInTransaction()) {
            scripts.awaitOthersCode();
        }
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().integer(scripts.cache().find(call.quoted(i)) == null ? 0 : 1);
        }
    }

    private void flush(Call call) {
        if (call.count() > 3 || (call.count() == 3 && !call.is(2, "SYNC") && !call.is(2, "ASYNC"))) {
            throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        scripts.cache().flush();
        scripts.replyWhenAnnounced(call);
        call.reply().ok();
    }

    private void load(Call call) {
        int size = call.request().size(2);
        Scripts.checkCodeSize(size);
        if (call.job().isInTransaction()) {
            if (size > IN_TRANSACTION_BYTES) {
                throw new CommandFailure("ERR MULTI loads scripts of up to " + IN_TRANSACTION_BYTES + " bytes");
            }
        } else if (!call.execution().mayBlock() && (size > ON_LOOP_BYTES || !scripts.isWarm())) {
            throw Pause.WORKER.restart();
        }
        Script script = Script.of(call.bytes(2));
        if (scripts.cache().find(script.sha()) == null) {
            scripts.newInterpreter().compile(script, new LoggingHost() {});
        }
        scripts.cache().add(script, true);
        scripts.replyWhenAnnounced(call);
        call.reply().bulk(script.sha());
    }

    private void show(Call call) {
        Script script = scripts.cache().find(call.quoted(2));
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script.");
        }
        call.reply().bulk(script.body());
    }

    static void kill(Scripts scripts, Call call, boolean functions) {
        if (!scripts.kill(functions)) {
            throw new CommandException(scripts.threads().oldest()
                    .filter(other -> other.isFunction() != functions)
                    .map(ScriptThreads::busy)
                    .orElse("NOTBUSY No scripts in execution right now."));
        }
        call.reply().ok();
    }
}
