package io.ringtail.server.command;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All commands by name. Built once at start by the families' {@code register} methods; safe for concurrent use from
 * then on.
 */
public final class CommandTable implements ExpectedKeys.Commands {
    private final Map<String, Command> commands = new LinkedHashMap<>();

    /** Of the commands that are being added. */
    private String group = "generic";

    /** Has a family add its commands, which {@code COMMAND DOCS} lists under a group. */
    public void addGroup(String name, Consumer<CommandTable> family) {
        String outer = group;
        group = name;
        family.accept(this);
        group = outer;
    }

    /** Adds a command and returns it, to have its metadata set. */
    public Command add(String name, int arity, CommandHandler handler) {
        Command command = new Command(name, arity, handler, group);
        if (commands.put(name, command) != null) {
            throw new IllegalStateException("two commands " + name);
        }
        return command;
    }

    /** Adds a command that only reads. Its key is argument 1, unless {@link Command#keys} says otherwise. */
    public Command addRead(String name, int arity, CommandHandler handler) {
        return add(name, arity, handler).flags(CommandFlag.READONLY).keys(1, 1, 1);
    }

    /** The same for a command that writes. */
    public Command addWrite(String name, int arity, CommandHandler handler) {
        return add(name, arity, handler).flags(CommandFlag.WRITE).keys(1, 1, 1);
    }

    /** The same for a command that {@linkplain CommandFlag#CHANGES_COLLECTION changes a collection}. */
    public Command addChange(String name, int arity, CommandHandler handler) {
        return addWrite(name, arity, handler).flags(CommandFlag.CHANGES_COLLECTION);
    }

    /** The same for a command that stores at its first key a collection that it makes of its other keys. */
    public Command addStore(String name, int arity, CommandHandler handler) {
        return addChange(name, arity, handler)
                .flags(CommandFlag.DENYOOM, CommandFlag.KEYWISE, CommandFlag.FIRST_KEY, CommandFlag.MAY_TAKE_LONG);
    }

    public Collection<Command> all() {
        return commands.values();
    }

    /**
     * The command of that name, or else {@code container} added: for containers whose subcommands several families
     * bring.
     */
    public Command container(String name) {
        Command known = commands.get(name);
        return known != null ? known : add(name, -2, HelpText.containerAlone(name));
    }

    private List<Command> indexed = List.of();
    private @Nullable CommandIndex index;
    private int elementCommandNameMin = Integer.MAX_VALUE;

    /** Ends the building: every command and subcommand gets its place and can be found by name. */
    public CommandTable freeze() {
        List<Command> all = new ArrayList<>();
        for (Command command : commands.values()) {
            command.freeze(all.size());
            all.add(command);
            if (command.elements() != null) {
                elementCommandNameMin = Math.min(elementCommandNameMin, command.name().length());
            }
            for (Command subcommand : command.subcommands().values()) {
                subcommand.freeze(all.size());
                all.add(subcommand);
            }
        }
        indexed = List.copyOf(all);
        index = new CommandIndex(commands.values());
        return this;
    }

    /** The command of that name, in any case; null when there is none. Only after {@link #freeze}. */
    public @Nullable Command find(byte[] array, int offset, int size) {
        CommandIndex frozen = index;
        if (frozen == null) {
            throw new IllegalStateException("the command table is not complete");
        }
        return frozen.find(array, offset, size);
    }

    /**
     * The type of the collection of which a command of that name takes an element right behind its key; null when it takes
     * none. SET and GET, which most requests are, are told by the length of their names alone.
     */
    @Override
    public @Nullable CollectionType elementType(byte[] array, int offset, int size) {
        if (size < elementCommandNameMin) {
            return null;
        }
        Command command = find(array, offset, size);
        NamedElements elements = command == null ? null : command.elements();
        return elements == null || elements.first() != 2 ? null : elements.type();
    }

    /** {@link #find(byte[], int, int)} of a text such as {@code get} or {@code client|list}. */
    public @Nullable Command find(String fullName) {
        int bar = fullName.indexOf('|');
        byte[] name = (bar < 0 ? fullName : fullName.substring(0, bar)).getBytes(StandardCharsets.UTF_8);
        Command command = find(name, 0, name.length);
        if (command == null || bar < 0) {
            return command;
        }
        CommandIndex subcommands = command.subcommandIndex();
        byte[] subcommand = fullName.substring(bar + 1).getBytes(StandardCharsets.UTF_8);
        return subcommands == null ? null : subcommands.find(subcommand, 0, subcommand.length);
    }

    /** The command or subcommand that a request names; null when there is none. */
    public @Nullable Command resolve(Request request) {
        Command command = find(request.array(), request.offset(0), request.size(0));
        if (command == null || request.count() < 2) {
            return command;
        }
        CommandIndex subcommands = command.subcommandIndex();
        Command subcommand = subcommands == null ? null : subcommands.find(request.array(), request.offset(1), request.size(1));
        return subcommand == null ? command : subcommand;
    }

    /** {@link #resolve} of a request that has passed the dispatcher's checks. */
    public Command require(Request request) {
        Command command = resolve(request);
        if (command == null || !command.takes(request.count())) {
            // The node that has forwarded it is of a later version.
            throw new CommandFailure("ERR this node does not carry out a command it was forwarded");
        }
        return command;
    }

    /** All commands and subcommands, each at its {@link Command#index}. */
    public List<Command> indexed() {
        return indexed;
    }

    @Override
    public boolean readsFirstKey(byte[] array, int offset, int size) {
        Command command = find(array, offset, size);
        return command != null && command.firstKey() == 1 && !command.has(CommandFlag.OVERWRITES);
    }
}
