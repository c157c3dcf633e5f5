package io.ringtail.server.security;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.session.Topic;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The commands of a {@link Selector}, and the rules that have led to them. Not changed once its user is made. */
final class CommandRules {
    private boolean beginsWithAll;

    /** By {@link Command#index}: where the rules differ from what they begin with. */
    private final BitSet exceptions = new BitSet();

    /** Of commands that are allowed with certain first arguments only. */
    private final Map<Command, Set<String>> firstArguments = new HashMap<>();
    private final Map<String, Boolean> rules = new LinkedHashMap<>();

    /** Returns whether the name means anything here. A rule is kept either way: see {@link AbsentCommands}. */
    boolean apply(boolean allows, String name, CommandTable table, RuleSource source) {
        if (name.equals("@all")) {
            beginsWithAll = allows;
            exceptions.clear();
            firstArguments.clear();
            rules.clear();
            return true;
        }
        boolean isKnown = mark(allows, name, table);
        if (!isKnown) {
            AbsentCommands.check(name, table, source);
        }
        rules.remove(name);
        if (name.indexOf('|') < 0) {
            String below = name + "|";
            rules.keySet().removeIf(earlier -> earlier.startsWith(below));
        }
        if (!rules.isEmpty() || allows != beginsWithAll) {
            rules.put(name, allows);
        }
        return isKnown;
    }

    /** Returns whether the name is known. */
    private boolean mark(boolean allows, String name, CommandTable table) {
        if (name.startsWith("@")) {
            CommandTraits.inCategory(table, name.substring(1)).forEach(command -> mark(allows, command));
            return CommandTraits.CATEGORIES.contains(name.substring(1));
        }
        Command named = table.find(name);
        if (named != null) {
            mark(allows, named);
            named.subcommands().values().forEach(subcommand -> mark(allows, subcommand));
            return true;
        }
        int bar = name.lastIndexOf('|');
        Command command = allows && bar > 0 && bar < name.length() - 1 ? table.find(name.substring(0, bar)) : null;
        if (command == null || command.subcommandIndex() != null) {
            return false;
        }
        if (name.indexOf('|') != bar) {
            throw new IllegalArgumentException("Allowing first-arg of a subcommand is not supported");
        }
        firstArguments.computeIfAbsent(command, _ -> new HashSet<>()).add(name.substring(bar + 1));
        return true;
    }

    private void mark(boolean allows, Command command) {
        exceptions.set(command.index(), allows != beginsWithAll);
        firstArguments.remove(command);
    }

    boolean allowsAll() {
        return beginsWithAll && exceptions.isEmpty();
    }

    boolean allows(Command command, Request request) {
        if (exceptions.get(command.index()) != beginsWithAll || command.has(CommandFlag.NO_AUTH)) {
            return true;
        }
        Set<String> allowed = firstArguments.get(command);
        return allowed != null && request.count() > 1 && request.size(1) <= UserRules.BYTES_MAX
                && allowed.contains(Topic.text(request.bytes(1)).toLowerCase(Locale.ROOT));
    }

    String text() {
        StringBuilder text = new StringBuilder(beginsWithAll ? "+@all" : "-@all");
        rules.forEach((name, allows) -> text.append(allows ? " +" : " -").append(name));
        return text.toString();
    }
}
