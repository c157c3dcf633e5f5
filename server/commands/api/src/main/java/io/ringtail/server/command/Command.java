package io.ringtail.server.command;

import io.ringtail.engine.record.CollectionType;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A command, or a subcommand of one: its name, what must be known to run, route and describe it, and its handler.
 *
 * <p>Made with the fluent methods while the table is built, and not changed afterwards. Safe for concurrent use from
 * then on.
 */
public final class Command {
    private final String name;
    private final int arity;
    private final CommandHandler handler;
    private long flagMask;
    private String fullName;
    private int index = -1;
    private @Nullable CommandIndex subcommandIndex;
    private boolean inTransactions = true;
    private final Map<String, Command> subcommands = new LinkedHashMap<>();
    private int firstKey;
    private int lastKey;
    private int keyStep;
    private @Nullable KeyFinder keyFinder;
    private @Nullable NamedElements elements;
    private @Nullable Taking taking;
    private Concern.@Nullable Finder concern;
    private @Nullable CollectionType moduleType;
    private String moduleCategory = "";
    private String group;
    private String since = "1.0.0";
    private String complexity = "O(1)";
    private String summary = "";
    private String syntax = "";

    /**
     * @param name in lower case; of a subcommand, its own name only
     * @param arity arguments with the name (and the container's name) included; negative: at least so many
     */
    Command(String name, int arity, CommandHandler handler, String group) {
        this.name = name;
        this.fullName = name;
        this.arity = arity;
        this.handler = handler;
        this.group = group;
    }

    /** Finds the keys of a command whose key positions depend on its arguments. */
    @FunctionalInterface
    public interface KeyFinder {
        /** Calls {@code keys} with the index of each argument that is a key. */
        void find(io.ringtail.protocol.Request request, java.util.function.IntConsumer keys);
    }

    public Command flags(CommandFlag... more) {
        for (CommandFlag flag : more) {
            flagMask |= 1L << flag.ordinal();
        }
        return this;
    }

    /** Marks a command that {@code MULTI} does not queue: it runs at once, as {@code EXEC} does. */
    public Command neverQueued() {
        inTransactions = false;
        return this;
    }

    /** Where keys stand: first index, last index (negative: counted from the end), step. */
    public Command keys(int first, int last, int step) {
        firstKey = first;
        lastKey = last;
        keyStep = step;
        return this;
    }

    public Command keyFinder(KeyFinder finder) {
        keyFinder = finder;
        return flags(CommandFlag.MOVABLEKEYS);
    }

    /**
     * Has arguments name elements of the collections that all its keys hold, or may hold.
     *
     * @param first the first one; 0 when they stand behind the word {@code FIELDS} and their number
     * @param step to the next one
     */
    public Command elements(CollectionType type, int first, int step) {
        elements = new NamedElements(type, first, step);
        return this;
    }

    /** Gives a command that cannot be part of a commit its place in a transaction. */
    public Command concern(Concern.Finder finder) {
        concern = finder;
        return this;
    }

    /** Null for a command on data, and for one about the node or the connection. */
    public Concern.@Nullable Finder concern() {
        return concern;
    }

    /** Says that it takes elements from those of its keys that have some. */
    public Command taking(CollectionType type, Taking.Form form) {
        taking = new Taking(this, type, form);
        return this;
    }

    /** Says that it and its subcommands belong to a type that Redis has as a module, and to an ACL category. */
    public void ofModule(CollectionType type, String category) {
        moduleType = type;
        moduleCategory = category;
        subcommands.values().forEach(subcommand -> subcommand.ofModule(type, category));
    }

    /** Null unless Redis has the command in a module. */
    public @Nullable CollectionType moduleType() {
        return moduleType;
    }

    /** Empty unless Redis has the command in a module. */
    String moduleCategory() {
        return moduleCategory;
    }

    public @Nullable Taking taking() {
        return taking;
    }

    /** Which arguments name elements; null when none does. */
    public @Nullable NamedElements elements() {
        return elements;
    }

    /**
     * What {@code COMMAND DOCS} says.
     *
     * @param syntax the arguments in the usual notation, from which the documentation of each is derived, for example
     *     {@code key value [NX|XX] [GET] [EX seconds|PX milliseconds|KEEPTTL]} or {@code key [key ...]}
     */
    public Command docs(String since, String complexity, String summary, String syntax) {
        this.since = since;
        this.complexity = complexity;
        this.summary = summary;
        this.syntax = syntax;
        return this;
    }

    /** The same for a command that is not of the group that it was {@linkplain CommandTable#addGroup added with}. */
    public Command docs(String group, String since, String complexity, String summary, String syntax) {
        this.group = group;
        return docs(since, complexity, summary, syntax);
    }

    /** Adds a subcommand and returns it. */
    public Command subcommand(String subcommandName, int subcommandArity, CommandHandler subcommandHandler) {
        Command subcommand = new Command(subcommandName, subcommandArity, subcommandHandler, group);
        subcommand.fullName = name + "|" + subcommandName;
        subcommand.since = since;
        if (subcommands.put(subcommandName, subcommand) != null) {
            throw new IllegalStateException("two subcommands " + name + " " + subcommandName);
        }
        return subcommand;
    }

    /** Adds a subcommand that only reads the key behind its name. */
    public Command readSubcommand(String subcommandName, int subcommandArity, CommandHandler subcommandHandler) {
        return subcommand(subcommandName, subcommandArity, subcommandHandler).flags(CommandFlag.READONLY).keys(2, 2, 1);
    }

    public String name() {
        return name;
    }

    /** The name, for a subcommand after its container's and a bar: {@code client|list}. */
    public String fullName() {
        return fullName;
    }

    /** Its place among all commands and subcommands, by which counters know it. */
    public int index() {
        return index;
    }

    /** Gives it its place, once the table is complete. */
    void freeze(int placeInTable) {
        index = placeInTable;
        if (!subcommands.isEmpty()) {
            subcommandIndex = new CommandIndex(subcommands.values());
        }
    }

    /** Subcommands by name; null when it is no container. */
    public @Nullable CommandIndex subcommandIndex() {
        return subcommandIndex;
    }

    /** Whether {@code MULTI} queues it. */
    public boolean isQueued() {
        return inTransactions;
    }

    public int arity() {
        return arity;
    }

    /** Whether a request of so many arguments, the name included, is one. */
    public boolean takes(int count) {
        return arity >= 0 ? count == arity : count >= -arity;
    }

    public CommandHandler handler() {
        return handler;
    }

    public Set<CommandFlag> flags() {
        Set<CommandFlag> flags = EnumSet.allOf(CommandFlag.class);
        flags.removeIf(flag -> !has(flag));
        return flags;
    }

    public boolean has(CommandFlag flag) {
        return (flagMask & 1L << flag.ordinal()) != 0;
    }

    /** Whether it reads or writes the keys that it names and does nothing else, so that any session can run it. */
    public boolean usesNamedKeysOnly() {
        return (has(CommandFlag.READONLY) || has(CommandFlag.WRITE)) && !has(CommandFlag.WORKER)
                && !has(CommandFlag.SCRIPT)
                && !has(CommandFlag.NO_MULTI);
    }

    public Map<String, Command> subcommands() {
        return subcommands;
    }

    public int firstKey() {
        return firstKey;
    }

    public int lastKey() {
        return lastKey;
    }

    public int keyStep() {
        return keyStep;
    }

    public @Nullable KeyFinder keyFinder() {
        return keyFinder;
    }

    public String group() {
        return group;
    }

    public String since() {
        return since;
    }

    public String complexity() {
        return complexity;
    }

    public String summary() {
        return summary;
    }

    public String syntax() {
        return syntax;
    }
}
