package io.ringtail.server.collection;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.OpenTree;
import io.ringtail.engine.record.CollectionType;

/** A list, a sorted set and a stream that one thread reuses for its commands. */
public record OpenTrees(OpenList list, OpenSortedSet sortedSet, OpenStream stream) {
    public OpenTrees(Execution execution) {
        this(new OpenList(execution), new OpenSortedSet(execution), new OpenStream(execution));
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
