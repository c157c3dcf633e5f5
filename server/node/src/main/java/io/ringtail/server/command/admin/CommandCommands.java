package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.STALE;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues.Flags;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Subcommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** {@code COMMAND}: the command table, as clients want to see it. Safe for concurrent use. */
record CommandCommands(CommandTable table) {
    private static final String GROUP = "server";

    static void register(CommandTable table) {
        CommandCommands commands = new CommandCommands(table);
        Command container = table.add("command", -1, commands::all)
                .flags(LOADING, STALE)
                .docs(GROUP, "2.8.13", "O(N), N commands", "Describes all commands.", "");
        Subcommands command = new Subcommands(container, container.complexity(), List.of(LOADING, STALE));
        command.add("count", 2, call -> call.reply().integer(table.all().size()), "Counts commands.", "");
        command.add("docs", -2, commands::docs, "7.0.0", "Explains commands and their arguments.",
                "[command-name [command-name ...]]");
        command.add("getkeys", -4, call -> commands.keys(call, false), "Finds the keys of a command.",
                "command [arg [arg ...]]");
        command.add("getkeysandflags", -4, call -> commands.keys(call, true), "7.0.0",
                "Finds the keys of a command, and what is done to them.",
                "command [arg [arg ...]]");
        command.add("info", -2, commands::info, "Describes commands.", "[command-name [command-name ...]]");
        command.add("list", -2, commands::list, "7.0.0", "Lists names of commands.",
                "[FILTERBY <MODULE module-name|ACLCAT category|PATTERN pattern>]");
        HelpText.addTo(container);
    }

    private void all(Call call) {
        ReplyValues.write(call.reply(), table.all().stream().map(CommandCommands::describe).toList());
    }

    private void info(Call call) {
        if (call.count() == 2) {
            all(call);
            return;
        }
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            Command command = table.find(call.text(i));
            ReplyValues.write(call.reply(), command == null ? null : describe(command));
        }
    }

    private static List<Object> describe(Command command) {
        CommandTraits traits = CommandTraits.of(command);
        return List.of(
                command.fullName(),
                command.arity(),
                new Flags(traits.flags()),
                command.firstKey(),
                command.lastKey(),
                command.keyStep(),
                new Flags(traits.categories()),
                traits.tips(),
                traits.keys().stream().map(CommandCommands::keyGroup).toList(),
                command.subcommands().values().stream().map(CommandCommands::describe).toList());
    }

    private static Fields keyGroup(CommandTraits.KeyGroup group) {
        return new Fields()
                .add("flags", new Flags(group.flags()))
                .add("begin_search", beginSearch(group))
                .add("find_keys", findKeys(group));
    }

    private static Fields beginSearch(CommandTraits.KeyGroup group) {
        return switch (group.word()) {
            case "?" -> step("unknown", new Fields());
            case "" -> step("index", new Fields().add("index", group.first()));
            default -> step("keyword", new Fields().add("keyword", group.word()).add("startfrom", group.first()));
        };
    }

    private static Fields findKeys(CommandTraits.KeyGroup group) {
        if (group.word().equals("?")) {
            return step("unknown", new Fields());
        }
        if (group.counted()) {
            return step("keynum", new Fields().add("keynumidx", 0).add("firstkey", 1).add("keystep", group.step()));
        }
        // Of the arguments behind STREAMS the first half are keys.
        int limit = group.word().equals("STREAMS") ? 2 : 0;
        Fields range = new Fields().add("lastkey", group.last()).add("keystep", group.step()).add("limit", limit);
        return step("range", range);
    }

    private static Fields step(String type, Fields spec) {
        return new Fields().add("type", type).add("spec", spec);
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
        ReplyValues.write(call.reply(), table.indexed().stream().filter(wanted).map(Command::fullName).toList());
    }

    private void keys(Call call, boolean withFlags) {
        Request request = Arguments.request(call, 2);
        Command command = table.resolve(request);
        if (command == null || (command.subcommandIndex() != null && request.count() > 1)) {
            throw new CommandException("ERR Invalid command specified");
        }
        if (!KeyPositions.hasKeys(command)) {
            throw new CommandException("ERR The command has no key arguments");
        }
        if (!command.takes(request.count())) {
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
        call.reply().arrayHeader(keys.size());
        for (int key : keys) {
            byte[] name = request.bytes(key);
            Object answer = withFlags ? List.of(name, new Flags(traits.doneTo(command, request, key))) : name;
            ReplyValues.write(call.reply(), answer);
        }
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
        // One by one, because a request may repeat a name, and only what is written counts as the client's memory.
        call.reply().mapHeader(found.size());
        for (Command command : found) {
            call.reply().bulk(command.fullName());
            document(command).writeTo(call.reply());
        }
    }

    private static Fields document(Command command) {
        Fields fields = new Fields()
                .add("summary", command.summary())
                .add("since", command.since())
                .add("group", command.group())
                .add("complexity", command.complexity());
        addArguments(fields, CommandSyntax.parse(command.syntax()));
        if (!command.subcommands().isEmpty()) {
            Fields byName = new Fields();
            command.subcommands().values().forEach(each -> byName.add(each.fullName(), document(each)));
            fields.add("subcommands", byName);
        }
        return fields;
    }

    private static void addArguments(Fields fields, List<CommandArgument> arguments) {
        if (!arguments.isEmpty()) {
            fields.add("arguments", arguments.stream().map(CommandCommands::argument).toList());
        }
    }

    private static Fields argument(CommandArgument argument) {
        Fields fields = new Fields().add("name", argument.name()).add("type", argument.type());
        // Either what to display or what it consists of.
        if (argument.arguments().isEmpty()) {
            fields.add("display_text", argument.name());
        }
        if (argument.type().equals("key")) {
            fields.add("key_spec_index", 0);
        }
        if (!argument.token().isEmpty()) {
            fields.add("token", argument.token());
        }
        List<String> flags = new ArrayList<>();
        if (argument.optional()) {
            flags.add("optional");
        }
        if (argument.multiple()) {
            flags.add("multiple");
        }
        if (!flags.isEmpty()) {
            fields.add("flags", new Flags(flags));
        }
        addArguments(fields, argument.arguments());
        return fields;
    }

    /** Whether an argument is the number of the keys behind it. */
    private static boolean isCount(Request request, int argument, List<Integer> keys) {
        long found = keys.stream().filter(index -> index > argument).count();
        return found > 0 && request.is(argument, Long.toString(found));
    }
}
