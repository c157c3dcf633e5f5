package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * The kinds of collections, and how each is stored. Higher layers describe them in switches without a default, so the
 * compiler asks for what a new kind lacks.
 */
public enum CollectionType {
    SET(1, "set", Form.NAMES),
    HASH(2, "hash", Form.NAMES_WITH_VALUES),
    LIST(3, "list", Form.TREE),
    SORTED_SET(4, "zset", Form.TREE),
    STREAM(5, "stream", Form.TREE),
    JSON(6, "ReJSON-RL", Form.MODULE_TREE),
    BLOOM(7, "MBbloom--", Form.MODULE_TREE),
    CUCKOO(8, "MBbloomCF", Form.MODULE_TREE),
    COUNT_MIN(9, "CMSk-TYPE", Form.MODULE_TREE),
    TOP_K(10, "TopK-TYPE", Form.MODULE_TREE),
    T_DIGEST(11, "TDIS-TYPE", Form.MODULE_TREE);

    private enum Form {
        NAMES,
        NAMES_WITH_VALUES,
        TREE,
        MODULE_TREE
    }

    private static final CollectionType[] ALL = values();

    private final int id;
    private final String title;
    private final Form form;

    CollectionType(int id, String title, Form form) {
        this.id = id;
        this.title = title;
        this.form = form;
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
        return form != Form.NAMES;
    }

    /** Whether it is stored as a tree: the header holds the root as its one element, and the members are pages. */
    public boolean isTree() {
        return form == Form.TREE || form == Form.MODULE_TREE;
    }

    /** Whether Redis has it as a module. Its title is the module's name for it. */
    public boolean isOfModule() {
        return form == Form.MODULE_TREE;
    }

    /** The type of an id; null for one of a later version. */
    public static @Nullable CollectionType of(int id) {
        return id > 0 && id <= ALL.length ? ALL[id - 1] : null;
    }
}
