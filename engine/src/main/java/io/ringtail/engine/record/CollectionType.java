package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/** The kinds of collections. A new kind is a constant here and a family of commands. */
public enum CollectionType {
    SET(Record.TYPE_SET, "set", false),
    HASH(2, "hash", true),
    LIST(3, "list", true),
    SORTED_SET(4, "zset", true),
    STREAM(5, "stream", true);

    private static final CollectionType[] ALL = values();

    private final int id;
    private final String title;
    private final boolean hasValues;

    CollectionType(int id, String title, boolean hasValues) {
        this.id = id;
        this.title = title;
        this.hasValues = hasValues;
    }

    /** What records and the keys of elements say; never changes. */
    public int id() {
        return id;
    }

    /** What {@code TYPE} answers. */
    public String title() {
        return title;
    }

    /** Whether an element has a value beside its name. */
    public boolean hasValues() {
        return hasValues;
    }

    /** Whether it is stored as a tree: the header holds the root as its one element, and the members are pages. */
    public boolean isTree() {
        return id >= LIST.id;
    }

    /** The type of an id; null for one of a later version. */
    public static @Nullable CollectionType of(int id) {
        return id > 0 && id <= ALL.length ? ALL[id - 1] : null;
    }
}
