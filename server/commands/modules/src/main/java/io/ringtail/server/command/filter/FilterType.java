package io.ringtail.server.command.filter;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.module.ModuleType;
import java.util.Locale;
import java.util.function.BiFunction;

/**
 * What the commands on both kinds of filters share. A subclass adds its own commands and their handlers. Immutable.
 */
public abstract class FilterType<T extends OpenFilter> extends ModuleType<T> {
    protected static final CommandException EXISTS = new CommandException("ERR item exists");
    protected static final String ONE = "O(L), L layers";
    protected static final String MANY = "O(L) for each item, L layers";
    private static final String CHUNK = "O(N), N bytes of the chunk";

    private final String prefix;
    private final String title;

    /**
     * @param prefix of the names of its commands, without the dot
     * @param title what the documentation calls one filter
     */
    protected FilterType(
            CollectionType type,
            String category,
            String prefix,
            String title,
            BiFunction<DataView, CollectionView, T> constructor) {
        super(type, category, Module.BLOOM, constructor);
        this.prefix = prefix;
        this.title = title;
    }

    protected abstract void addChanges(CommandTable table);

    protected abstract void addReads(CommandTable table);

    protected abstract void scanDump(Call call);

    @Override
    protected final void addCommands(CommandTable table) {
        table.addGroup(prefix, this::addAll);
    }

    private void addAll(CommandTable table) {
        addChanges(table);
        String dumpCommand = prefix.toUpperCase(Locale.ROOT) + ".SCANDUMP";
        table.addChange(prefix + ".loadchunk", 4, this::loadChunk)
                .flags(DENYOOM)
                .docs("1.0.0", CHUNK, "Stores a chunk that " + dumpCommand + " has answered.", "key iterator data");
        table.addRead(prefix + ".exists", 3, call -> tree(call).answerWhichExist(call))
                .flags(FAST)
                .docs("1.0.0", ONE, "Says whether a " + title + " may have an item.", "key item");
        table.addRead(prefix + ".mexists", -3, this::mexists)
                .docs("1.0.0", MANY, "Says of each item whether a " + title + " may have it.", "key item [item ...]");
        addReads(table);
        table.addRead(prefix + ".scandump", 3, this::scanDump)
                .docs("1.0.0", CHUNK, "Answers the next chunk of a " + title + ".", "key iterator");
    }

    private void mexists(Call call) {
        call.reply().arrayHeader(call.count() - 2);
        tree(call).answerWhichExist(call);
    }

    private void loadChunk(Call call) {
        FilterChunks.load(call, tree(call));
        finish(call, tree(call), prefix + ".loadchunk");
    }

    /** Opens the filter at argument 1 to be read. */
    protected final T require(Call call) {
        T filter = tree(call);
        if (!filter.open(call, READ)) {
            throw OpenFilter.NOT_FOUND;
        }
        return filter;
    }

    /** Argument {@code index} as an integer from {@code least} to {@code most}. The error calls it {@code name}. */
    protected static long inRange(Call call, int index, String name, long least, long most) {
        if (index >= call.count()) {
            throw CommandException.SYNTAX;
        }
        long number = call.integer(index, Long.MIN_VALUE, "ERR bad " + name);
        if (number < least || number > most) {
            throw new CommandException("ERR " + name + " must be in the range [" + least + ", " + most + "]");
        }
        return number;
    }
}
