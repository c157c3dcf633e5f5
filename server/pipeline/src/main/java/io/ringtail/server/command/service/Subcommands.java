package io.ringtail.server.command.service;

import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import java.util.List;

/**
 * Adds subcommands to a container such as {@code CLIENT}, with the complexity and the flags that all of them have. Used
 * by the thread that fills the table.
 */
public record Subcommands(Command container, String complexity, List<CommandFlag> flags) {

    /** Adds the container to the table. */
    public static Subcommands of(CommandTable table, String name, String group, String since, String summary) {
        Command container = table.container(name).docs(group, since, "Depends on the subcommand", summary, "");
        return new Subcommands(container, "O(1)", List.of());
    }

    /** For subcommands of the same container that have this in common. */
    public Subcommands each(String commonComplexity, CommandFlag... commonFlags) {
        return new Subcommands(container, commonComplexity, List.of(commonFlags));
    }

    /** Adds one that is as old as its container. */
    public Command add(String name, int arity, CommandHandler handler, String summary, String syntax) {
        return add(name, arity, handler, container.since(), summary, syntax);
    }

    public Command add(String name, int arity, CommandHandler handler, String since, String summary, String syntax) {
        return container
                .subcommand(name, arity, handler)
                .flags(flags.toArray(CommandFlag[]::new))
                .docs(container.group(), since, complexity, summary, syntax);
    }
}
