package io.ringtail.search.index;

import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Where the indexes of a node lie, and the memory and the one merge at a time that they share. It loads no class of
 * Lucene until an index is opened. Safe for concurrent use.
 */
public final class IndexHome {
    private static final long SIMULATED_BYTES = 16 << 20;

    /** One class of each jar. */
    private static final List<String> LUCENE_CLASSES =
            List.of("/org/apache/lucene/index/IndexWriter.class", "/org/tartarus/snowball/SnowballStemmer.class");

    private final IndexStorage storage;
    private final SharedResources resources;

    private IndexHome(IndexStorage storage, SharedResources resources) {
        this.storage = storage;
        this.resources = resources;
    }

    /**
     * @param directory is created with the first index; each index has a directory in it
     * @param bufferBytes of heap for the buffers of all writers together
     * @param mergeBytes of heap for the one merge that runs
     * @param merges one thread of low priority, or the caller's in a simulation
     */
    public static IndexHome at(Path directory, long bufferBytes, long mergeBytes, Executor merges) {
        SharedResources resources = SharedResources.of(bufferBytes, mergeBytes, merges);
        return new IndexHome(new IndexStorage.OnDisk(directory, resources.freeCacheBytes()), resources);
    }

    /** For simulations: merges run in the caller's thread. What was committed outlives a closed index. */
    public static IndexHome inMemory() {
        return new IndexHome(
                new IndexStorage.InMemory(), SharedResources.of(SIMULATED_BYTES, SIMULATED_BYTES, Runnable::run));
    }

    /** Whether Lucene is on the class path. A program that embeds a node may have left it out. */
    public static boolean isLuceneAvailable() {
        return LUCENE_CLASSES.stream().allMatch(name -> IndexHome.class.getResource(name) != null);
    }

    /** The names that have files, in their order. */
    public List<String> names() throws IOException {
        return storage.names();
    }

    /**
     * Opens the last commit. If there is none, or files are damaged, foreign or of another definition, the index starts
     * empty.
     *
     * @param name the name of a directory
     */
    public LocalIndex open(String name, IndexDefinition definition) throws IOException {
        return new LocalIndex(definition, LastCommit.open(storage, name, definition), resources);
    }

    /** Deletes the files of an index that is not open. */
    public void delete(String name) throws IOException {
        storage.delete(name);
    }
}
