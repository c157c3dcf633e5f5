package io.ringtail.server.backup;

import io.ringtail.server.command.backup.BackupFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A file on a running node, offered to a {@link BackupPlace.Writer}. Confined to one thread.
 *
 * @param savedBytes of the file that a saved backup vouches for
 * @param mayLink whether the file no longer changes, and the operator allows hard links
 * @param progress is called before each read
 */
public record SourceFile(BackupFile file, SourceNode node, long savedBytes, boolean mayLink, Progress progress) {
    interface Progress {
        void beforeRead() throws IOException;
    }

    /** The bytes at {@code [from, to)}. */
    public byte[] read(long from, long to) throws IOException {
        progress.beforeRead();
        return node.read(file, from, Math.toIntExact(to - from));
    }

    /** Makes a hard link to the node's own file, if that is allowed and possible. */
    boolean linkAs(Path target) throws IOException {
        return mayLink && node.link(file, target);
    }
}
