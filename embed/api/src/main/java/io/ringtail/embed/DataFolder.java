package io.ringtail.embed;

import io.ringtail.engine.io.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where a node keeps its data.
 *
 * @param isTemporary whether it goes with the node
 */
record DataFolder(Path path, boolean isTemporary) {
    static DataFolder temporary() throws IOException {
        return new DataFolder(Files.createTempDirectory("ringtail-"), true);
    }

    /** To be called when nobody uses it any more. */
    void release() throws IOException {
        if (isTemporary) {
            FileTrees.delete(path);
        }
    }
}
