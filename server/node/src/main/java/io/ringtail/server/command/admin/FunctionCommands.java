package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.DEFINES;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.WORKER;
import static io.ringtail.server.command.admin.ScriptCommands.add;

import io.ringtail.lua.Library;
import io.ringtail.lua.ScriptException;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.dump.FunctionPayload;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.script.Libraries;
import io.ringtail.server.script.ScriptThreads;
import io.ringtail.server.script.Scripts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code FUNCTION}. Safe for concurrent use. */
record FunctionCommands(Scripts scripts, Libraries libraries) {
    private static final int LIBRARY_BYTES_MIN = 64;

    private interface Change {
        void make() throws IOException;
    }

    static void register(CommandTable table, Scripts scripts) {
        FunctionCommands commands = new FunctionCommands(scripts, scripts.libraries());
        Subcommands function = ScriptCommands.container(table, "function", "7.0.0", "About function libraries.");
        Concern.Finder changes = Concern.always(Concern.Subject.FUNCTIONS);
        Concern.Finder lists = Concern.always(Concern.Subject.LISTING);
        add(function, "delete", 3, commands::delete, "Deletes a library.", "library-name")
                .flags(WORKER, DEFINES)
                .concern((request, database) -> commands.sparing(database, each -> outlivesDelete(each, request)));
        add(function, "dump", 2, commands::dump, "Serializes all libraries.", "").flags(WORKER).concern(lists);
        add(function, "flush", -2, commands::flush, "Deletes all libraries.", "[ASYNC|SYNC]")
                .flags(WORKER, DEFINES)
                .concern(changes);
        add(function, "kill", 2, call -> ScriptCommands.kill(scripts, call, true), "Ends long functions.", "")
                .flags(WORKER, ALLOW_BUSY);
        add(function, "list", -2, commands::list, "Describes libraries.", "[LIBRARYNAME pattern] [WITHCODE]")
                .concern(lists);
        add(function, "load", -3, commands::load, "Adds a library.", "[REPLACE] function-code")
                .flags(WORKER, DEFINES, DENYOOM)
                .concern((request, database) -> commands.sparing(database, each -> outlivesLoad(each, request)));
        add(function, "restore", -3, commands::restore, "Adds serialized libraries.", "payload [FLUSH|APPEND|REPLACE]")
                .flags(WORKER, DEFINES, DENYOOM)
                .concern(changes);
        add(function, "stats", 2, commands::stats, "Describes the function that runs.", "")
                .flags(ALLOW_BUSY)
                .concern(lists);
        HelpText.addTo(function.container());
    }

    private Concern sparing(int database, Predicate<Library> isSpared) {
        Map<Library, Boolean> judged = new HashMap<>();
        return new Concern(Concern.Subject.FUNCTIONS, database, Concern.ALL_KEYS,
                name -> libraries.find(name) instanceof Libraries.Callable found
                        && judged.computeIfAbsent(found.library(), isSpared::test));
    }

    private static boolean outlivesDelete(Library library, Request delete) {
        return !delete.is(2, library.name().toUpperCase(Locale.ROOT));
    }

    private static boolean outlivesLoad(Library library, Request load) {
        byte[] code = load.bytes(load.count() - 1);
        try {
            return !load.is(2, "REPLACE")
                    || !library.name().equalsIgnoreCase(Library.nameOf(code))
                    || Arrays.equals(library.code(), code);
        } catch (ScriptException e) {
            // The load will fail.
            return true;
        }
    }

    private void change(Call call, Change change) {
        try {
            change.make();
        } catch (IOException e) {
            throw new CommandException("MISCONF the functions cannot be written: " + FileFailure.message(e));
        }
        scripts.replyWhenAnnounced(call);
    }

    private void load(Call call) {
        int last = call.count() - 1;
        for (int i = 2; i < last; i++) {
            if (!call.is(i, "REPLACE")) {
                throw new CommandException("ERR Unknown option given: " + call.quoted(i));
            }
        }
        Scripts.checkCodeSize(call.request().size(last));
        byte[] code = call.bytes(last);
        addAll(call, List.of(code), last > 2 ? Libraries.Policy.REPLACE : Libraries.Policy.APPEND);
        call.reply().bulk(Library.nameOf(code));
    }

    /** A client that knows clusters sends a change to every node. All but the first have it already. */
    private static boolean repeatsChanges(Call call) {
        return call.execution().isDistributed() && call.execution().client().answeredTokens() != null;
    }

    private void addAll(Call call, List<byte[]> codes, Libraries.Policy policy) {
        boolean mayRepeat = policy == Libraries.Policy.APPEND && repeatsChanges(call);
        String quote = call.is(1, "LOAD") ? "'" : "";
        change(call, () -> libraries.add(codes, mayRepeat ? Libraries.Policy.APPEND_OR_SAME : policy, quote));
    }

    private void delete(Call call) {
        change(call, () -> libraries.delete(call.text(2), repeatsChanges(call)));
        call.reply().ok();
    }

    private void flush(Call call) {
        Arguments.checkAtMost(call, 3);
        if (call.count() == 3 && !call.is(2, "SYNC") && !call.is(2, "ASYNC")) {
            throw new CommandException("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        }
        addAll(call, List.of(), Libraries.Policy.FLUSH);
        call.reply().ok();
    }

    private void dump(Call call) {
        RdbWriter payload = FunctionPayload.of(libraries.all().stream().map(Library::code).toList());
        call.reply().bulk(payload.array(), 0, payload.size());
    }

    private void restore(Call call) {
        Arguments.checkAtMost(call, 4);
        Libraries.Policy policy = Stream.of(Libraries.Policy.APPEND, Libraries.Policy.REPLACE, Libraries.Policy.FLUSH)
                .filter(each -> call.count() == 3 || call.is(3, each.name()))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."));
        Libraries.checkTotal(call.request().size(2));
        AtomicLong total = new AtomicLong();
        addAll(call, FunctionPayload.parse(call.bytes(2), size -> {
            Scripts.checkCodeSize(size);
            Libraries.checkTotal(total.addAndGet(Math.max(size, LIBRARY_BYTES_MIN)));
        }), policy);
        call.reply().ok();
    }

    private void list(Call call) {
        boolean withCode = false;
        GlobPattern pattern = null;
        for (int i = 2; i < call.count(); i++) {
            if (!withCode && call.is(i, "WITHCODE")) {
                withCode = true;
            } else if (pattern != null || !call.is(i, "LIBRARYNAME")) {
                throw new CommandException("ERR Unknown argument " + call.quoted(i));
            } else if (++i == call.count()) {
                throw new CommandException("ERR library name argument was not given");
            } else {
                pattern = new GlobPattern(lowerCase(call.text(i)));
            }
        }
        List<Fields> listed = new ArrayList<>();
        for (Library library : libraries.all()) {
            if (pattern == null || pattern.matches(lowerCase(library.name()), 0, library.name().length())) {
                listed.add(describe(library, withCode));
            }
        }
        ReplyValues.write(call.reply(), listed);
    }

    private static byte[] lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
    }

    private static Fields describe(Library library, boolean withCode) {
        Fields fields = new Fields()
                .add("library_name", library.name())
                .add("engine", "LUA")
                .add("functions", library.functions().stream().map(FunctionCommands::describe).toList());
        return withCode ? fields.add("library_code", library.code()) : fields;
    }

    private static Fields describe(Library.Function function) {
        List<String> flags = function.flags().stream().sorted().map(flag -> flag.text()).toList();
        return new Fields()
                .add("name", function.name())
                .add("description", function.description())
                .add("flags", new ReplyValues.Flags(flags));
    }

    private void stats(Call call) {
        Optional<ScriptThreads.Running> running = scripts.threads().oldest().filter(ScriptThreads.Running::isFunction);
        Fields counts = new Fields()
                .add("libraries_count", libraries.all().size())
                .add("functions_count", libraries.functionCount());
        new Fields()
                .add("running_script", running.map(FunctionCommands::describeRun).orElse(null))
                .add("engines", new Fields().add("LUA", counts))
                .writeTo(call.reply());
    }

    private static Fields describeRun(ScriptThreads.Running running) {
        Request request = running.request();
        return new Fields()
                .add("name", request.bytes(1))
                .add("command", IntStream.range(0, request.count()).mapToObj(request::bytes).toList())
                .add("duration_ms", running.elapsedMillis());
    }
}
