package io.ringtail.server.collection;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;

/** A list, a sorted set and a stream that one thread reuses for its commands. */
public record OpenTrees(OpenList list, OpenSortedSet sortedSet, OpenStream stream) {
    public OpenTrees(DataView data, CollectionView elements) {
        this(new OpenList(data, elements), new OpenSortedSet(data, elements), new OpenStream(data, elements));
    }

    public OpenTree of(CollectionType type) {
        return switch (type) {
            case LIST -> list;
            case SORTED_SET -> sortedSet;
            case STREAM -> stream;
            case SET, HASH -> throw new IllegalArgumentException("a " + type.title() + " is no tree");
        };
    }
}
