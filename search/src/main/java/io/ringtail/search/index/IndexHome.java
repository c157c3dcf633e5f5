package io.ringtail.search.index;

import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;

/** Where the indexes of a node lie, and the memory and the one merge at a time that they share. Safe for concurrent use. */
public final class IndexHome {
    /**
     * @param directory is created with the first index; each index has a directory in it
     * @param bufferBytes of heap for the buffers of all writers together
     * @param mergeBytes of heap for the one merge that runs
     * @param merges one thread of low priority, or the caller's in a simulation
     */
    public static IndexHome at(Path directory, long bufferBytes, long mergeBytes, Executor merges) {
        throw new UnsupportedOperationException();
    }

    /** For simulations: merges run in the caller's thread. What was committed outlives a closed index. */
    public static IndexHome inMemory() {
        throw new UnsupportedOperationException();
    }

    /** The names that have files. */
    public List<String> names() throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Opens the last commit. If there is none, or files are damaged, foreign or of another definition, it starts empty. */
    public LocalIndex open(String name, IndexDefinition definition) throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Of an index that is not open. */
    public void delete(String name) throws IOException {
        throw new UnsupportedOperationException();
    }
}
