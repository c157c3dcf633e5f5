package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.STALE;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandIndex;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.KeyPositions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code COMMAND}: the command table, as clients want to see it. Safe for concurrent use. */
final class CommandCommands {
    private static final String GROUP = "server";

    private final CommandTable table;

    private CommandCommands(CommandTable table) {
        this.table = table;
    }

    static void register(CommandTable table) {
        CommandCommands commands = new CommandCommands(table);
        Command command = table.add("command", -1, commands::all)
                .flags(LOADING, STALE)
                .docs(GROUP, "2.8.13", "O(N), N commands", "Describes all commands.", "");
        add(command, "count", 2, call -> call.reply().integer(table.all().size()), "2.8.13", "Counts commands.", "");
        add(command, "docs", -2, commands::docs, "7.0.0", "Explains commands and their arguments.", "[command-name [command-name ...]]");
        add(command, "getkeys", -4, call -> commands.keys(call, false), "2.8.13", "Finds the keys of a command.", "command [arg [arg ...]]");
        add(command, "getkeysandflags", -4, call -> commands.keys(call, true), "7.0.0", "Finds the keys of a command, and what is done to them.",
                "command [arg [arg ...]]");
        add(command, "info", -2, commands::info, "2.8.13", "Describes commands.", "[command-name [command-name ...]]");
        add(command, "list", -2, commands::list, "7.0.0", "Lists names of commands.",
                "[FILTERBY <MODULE module-name|ACLCAT category|PATTERN pattern>]");
        HelpText.addTo(command);
    }

    private static void add(
            Command command, String name, int arity, CommandHandler handler, String since, String summary, String syntax) {
        command.subcommand(name, arity, handler)
                .flags(LOADING, STALE)
                .docs(GROUP, since, "O(N), N commands", summary, syntax);
    }

    private void all(Call call) {
        Collection<Command> all = table.all();
        call.reply().arrayHeader(all.size());
        all.forEach(command -> describe(call.reply(), command));
    }

    private void info(Call call) {
        if (call.count() == 2) {
            all(call);
            return;
        }
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            Command command = table.find(call.text(i));
            if (command == null) {
                call.reply().nullBulk();
            } else {
                describe(call.reply(), command);
            }
        }
    }

    private static void describe(ReplyWriter reply, Command command) {
        reply.arrayHeader(10);
        reply.bulk(command.fullName());
        reply.integer(command.arity());
        CommandTraits traits = CommandTraits.of(command);
        names(reply, traits.flags());
        reply.integer(command.firstKey());
        reply.integer(command.lastKey());
        reply.integer(command.keyStep());
        names(reply, traits.categories());
        reply.arrayHeader(traits.tips().size());
        traits.tips().forEach(reply::bulk);
        reply.arrayHeader(traits.keys().size());
        traits.keys().forEach(group -> keyGroup(reply, group));
        reply.arrayHeader(command.subcommands().size());
        command.subcommands().values().forEach(subcommand -> describe(reply, subcommand));
    }

    private static void names(ReplyWriter reply, Collection<String> names) {
        reply.setHeader(names.size());
        names.forEach(reply::simpleString);
    }

    private static void keyGroup(ReplyWriter reply, CommandTraits.KeyGroup group) {
        reply.mapHeader(3);
        reply.bulk("flags");
        names(reply, group.flags());
        if (group.word().equals("?")) {
            for (String step : List.of("begin_search", "find_keys")) {
                reply.bulk(step);
                reply.mapHeader(2);
                field(reply, "type", "unknown");
                reply.bulk("spec");
                reply.mapHeader(0);
            }
            return;
        }
        boolean hasWord = !group.word().isEmpty();
        reply.bulk("begin_search");
        reply.mapHeader(2);
        field(reply, "type", hasWord ? "keyword" : "index");
        reply.bulk("spec");
        reply.mapHeader(hasWord ? 2 : 1);
        if (hasWord) {
            field(reply, "keyword", group.word());
        }
        number(reply, hasWord ? "startfrom" : "index", group.first());
        reply.bulk("find_keys");
        reply.mapHeader(2);
        field(reply, "type", group.counted() ? "keynum" : "range");
        reply.bulk("spec");
        reply.mapHeader(3);
        if (group.counted()) {
            number(reply, "keynumidx", 0);
            number(reply, "firstkey", 1);
            number(reply, "keystep", group.step());
        } else {
            number(reply, "lastkey", group.last());
            number(reply, "keystep", group.step());
            // Of the arguments behind STREAMS the first half are keys.
            number(reply, "limit", group.word().equals("STREAMS") ? 2 : 0);
        }
    }

    private static void number(ReplyWriter reply, String name, int value) {
        reply.bulk(name);
        reply.integer(value);
    }

    private void list(Call call) {
        Predicate<Command> wanted = command -> true;
        if (call.count() == 5 && call.is(2, "FILTERBY")) {
            String value = call.text(4).toLowerCase(Locale.ROOT);
            if (call.is(3, "MODULE")) {
                wanted = command -> false;
            } else if (call.is(3, "ACLCAT")) {
                wanted = command -> CommandTraits.of(command).categories().contains("@" + value);
            } else if (call.is(3, "PATTERN")) {
                GlobPattern pattern = new GlobPattern(value.getBytes(java.nio.charset.StandardCharsets.UTF_8));
                wanted = command -> {
                    byte[] name = command.fullName().getBytes(java.nio.charset.StandardCharsets.UTF_8);
                    return pattern.matches(name, 0, name.length);
                };
            } else {
                throw CommandException.SYNTAX;
            }
        } else if (call.count() != 2) {
            throw CommandException.SYNTAX;
        }
        // Subcommands too, by their full names, as Redis lists them.
        List<Command> found = table.indexed().stream().filter(wanted).toList();
        call.reply().arrayHeader(found.size());
        found.forEach(command -> call.reply().bulk(command.fullName()));
    }

    private void keys(Call call, boolean withFlags) {
        byte[][] arguments = new byte[call.count() - 2][];
        for (int i = 2; i < call.count(); i++) {
            arguments[i - 2] = call.bytes(i);
        }
        Request request = Request.of(arguments);
        Command command = commandOf(request);
        if (command == null) {
            throw new CommandException("ERR Invalid command specified");
        }
        if (!KeyPositions.hasKeys(command)) {
            throw new CommandException("ERR The command has no key arguments");
        }
        int arity = command.arity();
        if (arity >= 0 ? request.count() != arity : request.count() < -arity) {
            throw new CommandException("ERR Invalid number of arguments specified for command");
        }
        List<Integer> keys = new ArrayList<>();
        KeyPositions.forEach(command, request, keys::add);
        CommandTraits traits = CommandTraits.of(command);
        boolean lacksCounted = traits.keys().stream()
                .anyMatch(group -> group.counted() && !isCount(request, group.first(), keys));
        if (lacksCounted && !traits.flags().contains("no_mandatory_keys")) {
            throw new CommandException("ERR Invalid arguments specified for command");
        }
        ReplyWriter reply = call.reply();
        reply.arrayHeader(keys.size());
        for (int key : keys) {
            if (withFlags) {
                reply.arrayHeader(2);
            }
            reply.bulk(arguments[key]);
            if (withFlags) {
                names(reply, traits.doneTo(command, request, key));
            }
        }
    }

    private @Nullable Command commandOf(Request request) {
        Command command = table.find(request.array(), request.offset(0), request.size(0));
        CommandIndex subcommands = command == null ? null : command.subcommandIndex();
        if (subcommands == null || request.count() < 2) {
            return command;
        }
        return subcommands.find(request.array(), request.offset(1), request.size(1));
    }

    private void docs(Call call) {
        List<Command> found = new ArrayList<>();
        if (call.count() == 2) {
            found.addAll(table.all());
        }
        for (int i = 2; i < call.count(); i++) {
            Command command = table.find(call.text(i));
            if (command != null) {
                found.add(command);
            }
        }
        call.reply().mapHeader(found.size());
        found.forEach(command -> document(call.reply(), command));
    }

    private static void document(ReplyWriter reply, Command command) {
        List<CommandArgument> arguments = CommandSyntax.parse(command.syntax());
        boolean container = !command.subcommands().isEmpty();
        reply.bulk(command.fullName());
        reply.mapHeader(4 + (arguments.isEmpty() ? 0 : 1) + (container ? 1 : 0));
        field(reply, "summary", command.summary());
        field(reply, "since", command.since());
        field(reply, "group", command.group());
        field(reply, "complexity", command.complexity());
        if (!arguments.isEmpty()) {
            reply.bulk("arguments");
            reply.arrayHeader(arguments.size());
            arguments.forEach(argument -> argument(reply, argument));
        }
        if (container) {
            reply.bulk("subcommands");
            reply.mapHeader(command.subcommands().size());
            command.subcommands().values().forEach(subcommand -> document(reply, subcommand));
        }
    }

    private static void field(ReplyWriter reply, String name, String value) {
        reply.bulk(name);
        reply.bulk(value);
    }

    private static void argument(ReplyWriter reply, CommandArgument argument) {
        boolean nested = !argument.arguments().isEmpty();
        boolean key = argument.type().equals("key");
        List<String> flags = new ArrayList<>();
        if (argument.optional()) {
            flags.add("optional");
        }
        if (argument.multiple()) {
            flags.add("multiple");
        }
        // Either what to display or what it consists of.
        int fields = 3
                + (key ? 1 : 0)
                + (argument.token().isEmpty() ? 0 : 1)
                + (flags.isEmpty() ? 0 : 1);
        reply.mapHeader(fields);
        field(reply, "name", argument.name());
        field(reply, "type", argument.type());
        if (!nested) {
            field(reply, "display_text", argument.name());
        }
        if (key) {
            reply.bulk("key_spec_index");
            reply.integer(0);
        }
        if (!argument.token().isEmpty()) {
            field(reply, "token", argument.token());
        }
        if (!flags.isEmpty()) {
            reply.bulk("flags");
            reply.setHeader(flags.size());
            flags.forEach(reply::simpleString);
        }
        if (nested) {
            reply.bulk("arguments");
            reply.arrayHeader(argument.arguments().size());
            argument.arguments().forEach(inner -> argument(reply, inner));
        }
    }

    /** Whether an argument is the number of the keys behind it. */
    private static boolean isCount(Request request, int argument, List<Integer> keys) {
        long found = keys.stream().filter(index -> index > argument).count();
        return found > 0 && request.is(argument, Long.toString(found));
    }
}
