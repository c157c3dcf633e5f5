package io.ringtail.engine.tree;

/**
 * How large pages become. Trees of any shape can be read and changed with any other one.
 *
 * @param rootBytes of the entries in a root, which every change writes
 * @param pageBytes of the entries in any other page
 * @param fanout children of a page; a root has half as many
 * @param valueBytes of a value that stays in its entry
 */
public record TreeShape(int rootBytes, int pageBytes, int fanout, int valueBytes) {
    public static final TreeShape USUAL = new TreeShape(1536, 3584, 16, 384);

    /** For keys that come in no order. With half the fanout, a change writes a third less on its way to a leaf. */
    public static final TreeShape NARROW = new TreeShape(1536, 3584, 8, 384);

    /** For tests: a dozen entries make a tree of several levels. */
    public static final TreeShape TINY = new TreeShape(64, 128, 4, 24);
}
