package io.ringtail.server.command.module;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.dump.EntryDump;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.ModuleReader;
import io.ringtail.server.command.dump.ModuleWriter;
import io.ringtail.server.command.dump.RdbWriter;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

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

    /** Writes and reads the payload that the module of Redis has for a type. Stateless. */
    public interface RedisPayload<T> {
        /** The version of the encoding that {@link #write} writes. */
        int version();

        void write(T tree, ModuleWriter out);

        boolean reads(int version);

        /** Fills a tree that was opened to be replaced. The payload may be anything, so all of it is checked. */
        void read(int version, ModuleReader in, T into);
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

    /** Null if the type is dumped in {@linkplain EntryDump Ringtail's own form}, which Redis cannot read. */
    protected @Nullable RedisPayload<T> redisPayload() {
        return null;
    }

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

    /** For the second key of a command. */
    public final T otherTree(Call call) {
        return call.otherTrees().of(this);
    }

    public final void register(CommandTable table) {
        int countBefore = table.all().size();
        addCommands(table);
        table.all().stream().skip(countBefore).forEach(command -> command.ofModule(type, category));
    }

    /** The payload of the tree of this type that is open among {@code trees}. */
    public final RdbWriter dump(OpenTrees trees) {
        RedisPayload<T> payload = redisPayload();
        if (payload == null) {
            return EntryDump.write(trees.of(this));
        }
        ModuleWriter out = new ModuleWriter(new ModuleId(type.title(), payload.version()));
        payload.write(trees.of(this), out);
        return out.finish();
    }

    /** Whether {@link #restore} takes a payload that has this id. */
    public final boolean reads(ModuleId id) {
        RedisPayload<T> payload = redisPayload();
        return payload == null
                ? id.equals(EntryDump.idOf(type))
                : id.name().equals(type.title()) && payload.reads(id.version());
    }

    /** Fills the tree of this type among {@code trees}, opened to be replaced. Throws if the bytes are wrong. */
    public final void restore(ModuleReader in, OpenTrees trees) {
        RedisPayload<T> payload = redisPayload();
        if (payload == null) {
            EntryDump.read(in, trees.of(this));
        } else {
            payload.read(in.id().version(), in, trees.of(this));
        }
        in.requireEnd();
    }
}
