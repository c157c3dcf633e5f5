package io.ringtail.server.command.module;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.dump.EntryDump;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.ModuleReader;
import io.ringtail.server.command.dump.RdbWriter;
import java.util.function.BiFunction;

/**
 * A type that Redis has as a module: its tree, its commands and its dumps. A subclass has one instance, which {@code
 * ModuleTypes} lists. The commands for any type, such as {@code COPY} and {@code DUMP}, need nothing else. Immutable.
 */
public abstract class ModuleType<T extends ModuleTree> implements ModuleTree.Factory<T> {
    /** The modules of Redis, which clients look for by name before they use a type. */
    public enum Module {
        JSON("ReJSON"),
        BLOOM("bf");

        /** The release of Redis whose commands are served, as {@code MODULE LIST} counts: 8.8.0. */
        public static final int VERSION = 80_800;

        private final String title;

        Module(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private final CollectionType type;
    private final String category;
    private final Module module;
    private final BiFunction<DataView, CollectionView, T> constructor;

    /** @param category the ACL category of its commands, without the {@code @} */
    protected ModuleType(
            CollectionType type, String category, Module module, BiFunction<DataView, CollectionView, T> constructor) {
        this.type = type;
        this.category = category;
        this.module = module;
        this.constructor = constructor;
    }

    protected abstract void addCommands(CommandTable table);

    @Override
    public final CollectionType type() {
        return type;
    }

    public final Module module() {
        return module;
    }

    @Override
    public final T newTree(DataView data, CollectionView elements) {
        return constructor.apply(data, elements);
    }

    /** What a handler opens a key of this type with. */
    public final T tree(Call call) {
        return call.trees().of(this);
    }

    public final void register(CommandTable table) {
        int countBefore = table.all().size();
        table.addGroup(category, this::addCommands);
        table.all().stream().skip(countBefore).forEach(command -> command.ofModule(type, category));
    }

    /**
     * The payload of the tree of this type that is open among {@code trees}. It has {@linkplain EntryDump Ringtail's
     * own form}, which Redis cannot read, unless a type overrides this method and the next two.
     */
    public RdbWriter dump(OpenTrees trees) {
        return EntryDump.write(trees.of(this));
    }

    /** Whether {@link #restore} takes a payload that has this id. */
    public boolean reads(ModuleId id) {
        return id.equals(EntryDump.idOf(type));
    }

    /** Fills the tree of this type among {@code trees}, opened to be replaced. Throws if the bytes are wrong. */
    public void restore(ModuleReader in, OpenTrees trees) {
        EntryDump.read(in, trees.of(this));
        in.requireEnd();
    }

    /** The hash of the item that an argument is. */
    public static long hash(Call call, int index) {
        Request request = call.request();
        return MemberKeys.hash(request.array(), request.offset(index), request.size(index));
    }

    /** Answers one pair of the map that describes a value. */
    public static void figure(Call call, String title, long value) {
        call.reply().simpleString(title);
        call.reply().integer(value);
    }

    /** Ends a command that has changed the tree at its first key, and answers OK. */
    public static void finish(Call call, ModuleTree tree, String event) {
        tree.commit();
        call.changed(event, 1);
        call.reply().ok();
    }
}
