package io.ringtail.server.collection;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One tree of each type, which one thread reuses for its commands. Confined to that thread. */
public final class OpenTrees {
    private final DataView data;
    private final CollectionView elements;
    private final OpenList list;
    private final OpenSortedSet sortedSet;
    private final OpenStream stream;

    /** By the ordinal of the type. Each is made when a command first needs it. */
    private final @Nullable ModuleTree[] ofModules = new ModuleTree[CollectionType.values().length];

    public OpenTrees(DataView data, CollectionView elements) {
        this.data = data;
        this.elements = elements;
        this.list = new OpenList(data, elements);
        this.sortedSet = new OpenSortedSet(data, elements);
        this.stream = new OpenStream(data, elements);
    }

    public OpenList list() {
        return list;
    }

    public OpenSortedSet sortedSet() {
        return sortedSet;
    }

    public OpenStream stream() {
        return stream;
    }

    /** See {@link OpenStream#entriesVersion}. Empty if the key holds no stream. */
    public List<Long> entriesVersion(Key key) {
        boolean isThere = stream().open(key, OpenTree.Purpose.READ) == OpenCollection.Found.COLLECTION;
        return isThere ? stream().entriesVersion() : List.of();
    }

    /** The list, the sorted set or the stream. */
    public OpenTree of(CollectionType type) {
        return switch (type) {
            case LIST -> list;
            case SORTED_SET -> sortedSet;
            case STREAM -> stream;
            default -> throw new IllegalArgumentException("a " + type.title() + " is no list, sorted set or stream");
        };
    }

    @SuppressWarnings("unchecked") // a type has one factory
    public <T extends ModuleTree> T of(ModuleTree.Factory<T> factory) {
        int index = factory.type().ordinal();
        ModuleTree tree = ofModules[index];
        if (tree == null) {
            tree = factory.newTree(data, elements);
            ofModules[index] = tree;
        }
        return (T) tree;
    }
}
