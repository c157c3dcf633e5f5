package io.ringtail.server.backup;

import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the backups of one cluster: a {@link BackupDirectory} or a {@link BackupBucket}. The backups share their tables
 * and segments. A backup's description is written last, so a backup that was interrupted does not count. Any number of
 * readers may work beside the one {@link Writer}. {@code toString} names the place for the operator.
 *
 * <p>Confined to one thread.
 */
public interface BackupPlace extends Closeable {
    /** Why a place is written to. A follower gives way to the others, and goes on when they have ended. */
    enum Purpose {
        BACK_UP,
        FOLLOW,
        PRUNE
    }

    /** Whether a follower may write in its next round. */
    enum Access {
        /** Nobody else has written since its last round. */
        KEPT,

        /** Somebody else has changed the place, and has ended. */
        REGAINED,

        /** Somebody else is at work. */
        BUSY
    }

    Catalog catalog() throws IOException;

    /** @deprecated for programs of 0.3.0; see {@link #catalog} */
    @Deprecated
    default List<io.ringtail.server.backup.Backup> backups() throws IOException {
        return catalog().readable().stream()
                .map(io.ringtail.server.backup.Backup::new)
                .toList();
    }

    /** Throws if there is no backup, as in a place whose name is mistyped. */
    default Catalog requireCatalog() throws IOException {
        Catalog catalog = catalog();
        if (catalog.isEmpty()) {
            throw new IOException(this + " has no backup");
        }
        return catalog;
    }

    /**
     * Returns a directory of this machine that has the files under their names.
     *
     * @param scratch an empty directory for files that have to be downloaded; the caller deletes them
     */
    Path localFiles(List<BackupFile> files, Path scratch) throws IOException;

    /** The caller closes the writer before the place. */
    Writer writer(Purpose purpose, Consumer<String> out) throws IOException;

    /** The backup that has a moment; for null the newest one. */
    default Backup find(@Nullable Instant moment) throws IOException {
        Catalog catalog = requireCatalog();
        long newestMillis = catalog.spans().lastKey();
        for (Backup backup : catalog.readable().reversed()) {
            if (moment == null ? backup.fromMillis() == newestMillis : backup.has(moment)) {
                return backup;
            }
        }
        boolean isLater = moment != null && moment.isAfter(Instant.ofEpochMilli(newestMillis));
        throw new IOException(this + (moment == null ? " cannot give its latest backup" : " has no backup of " + moment)
                + "; it has " + String.join("; ", catalog.lines())
                + (isLater ? ". If the cluster still runs, a new backup may cover that time" : ""));
    }

    /** Changes a place. Every method may throw {@link FencedException}. Confined to one thread. */
    interface Writer extends Closeable {
        /** The number under which this writer has nodes pin their tables. */
        long pin();

        /**
         * Makes sure that the place can be written to, before nodes keep files for a new backup.
         *
         * @return the pin of an earlier writer, which may have crashed while nodes kept files for it
         */
        OptionalLong begin() throws IOException;

        /** Copies what the place lacks of a file. The copy may be unfinished until the next {@link #save}. */
        void store(SourceFile source) throws IOException;

        /** Throws unless all of some stored files can be read from the place now. */
        void requireReadable(List<BackupFile> files) throws IOException;

        /** For how long a follower may put off a description that has nothing new but its last moment. */
        default long idleMillis() {
            return 0;
        }

        /** A follower calls this before each round. After {@link Access#REGAINED} it calls {@link #begin}. */
        Access resume() throws IOException;

        /** A follower calls this after each round, and lets others write until the next. */
        default void pause() throws IOException {}

        /** Makes all stored files durable, and then writes the description. */
        void save(String name, byte[] description) throws IOException;

        /** Deletes some descriptions, and then all files whose names are not needed. */
        void prune(List<String> descriptions, Predicate<String> isNeeded) throws IOException;
    }
}
