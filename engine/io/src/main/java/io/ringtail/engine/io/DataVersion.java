package io.ringtail.engine.io;

/**
 * Says which programs can read the content of a store. Most new formats lie inside records, where no file's own version
 * shows them. So a store has one version for all its content: the version of the node protocol that its cluster has
 * reached. Every release has a new one.
 *
 * <p>It is written in place of the format version of manifests and log segments, because every released program checks
 * that field. A start reads a manifest before it changes anything, and every backup has a segment. Pure.
 */
public final class DataVersion {
    /** Of content that 0.4.0 or an older program has to read. Its files have their own format versions. */
    public static final int UNMARKED = 0;

    /** The newest content that this program reads. */
    public static final int LATEST = 14;

    private static final int FIRST_MARKED = 14;

    private DataVersion() {}

    /** The data version that a version of the node protocol, or the version in a file's header, stands for. */
    public static int of(int version) {
        return version < FIRST_MARKED ? UNMARKED : version;
    }

    /** What the header of a file says. */
    public static int inHeader(int dataVersion, int formatVersion) {
        return Math.max(dataVersion, formatVersion);
    }
}
