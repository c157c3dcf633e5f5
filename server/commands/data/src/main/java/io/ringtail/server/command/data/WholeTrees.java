package io.ringtail.server.command.data;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Trees for commands that take any type. Stateless. */
public final class WholeTrees {
    private WholeTrees() {}

    public static OpenTree of(OpenTrees trees, CollectionType type) {
        return type.isOfModule() ? trees.of(ModuleTypes.of(type)) : trees.of(type);
    }

    /** Opens the tree whose header {@link Call#record} is; null if that is no such header. */
    static @Nullable OpenTree open(Call call, Key key) {
        CollectionType type = call.record().collectionType();
        if (type == null || !type.isTree()) {
            return null;
        }
        OpenTree collection = of(call.trees(), type);
        if (collection.open(key, READ) != OpenCollection.Found.COLLECTION) {
            // Another thread has just replaced it.
            throw Pause.LATER.restart();
        }
        return collection;
    }

    /** For a copy outside of the background, which is staged in memory. */
    static OpenTree checkCopied(Call call, OpenTree collection) {
        if (collection.isLarge() && collection.estimateBytes() > BulkWrites.LONG_BYTES) {
            call.data().bulk().takeLong();
        }
        return checkSize(call, collection);
    }

    /** For commands that hold all of it in memory. */
    static OpenTree checkSize(Call call, OpenTree collection) {
        if (collection.estimateBytes() > call.limits().scratchSizeMax()) {
            throw new CommandFailure("ERR the " + collection.type().title() + " is too large for this command: its"
                    + " elements take more than " + call.limits().scratchSizeMax() + " bytes (see memory-limit)");
        }
        return collection;
    }

    /** Stores a collection in place of whatever a key holds. */
    static void write(Call call, Key to, CollectionType type, Consumer<OpenTrees> filler, long endMillis) {
        OpenTree made = of(call.otherTrees(), type);
        OpenCollection.Found ignored = made.open(to, REPLACE);
        filler.accept(call.otherTrees());
        made.commit();
        if (endMillis != 0) {
            call.data().expire(to, endMillis);
        }
    }
}
