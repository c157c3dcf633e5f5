package io.ringtail.server.backup;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Where a {@link PastCluster} finds the files of its backup, and makes its scratch stores. Immutable.
 *
 * @param files has the files of the backup under their names
 * @param scratch the options of the scratch stores, with their file system and their parent directory
 * @param warnings is told what the scratch stores had to leave out
 */
public record RestoreDisk(Path files, StoreOptions scratch, Linker linker, Consumer<String> warnings) {
    /** Gives a table of the backup a second name, without copying it. */
    public interface Linker {
        void link(Path existing, Path link) throws IOException;
    }

    FileSystem fileSystem() {
        return scratch.fileSystem();
    }

    /** The clock of such a store stands at 0: a value must not expire before the log has extended its life. */
    Store open(String name) throws IOException {
        StoreSources sources = new StoreSources(
                () -> 0, scratch.sources().nanos(), scratch.sources().randoms());
        return Store.open(
                scratch.withDirectory(scratch.directory().resolve(name))
                        .withoutThreads()
                        .withTombstoneRule(TombstoneRule.KEEP)
                        .withSources(sources),
                new StoreListener() {
                    @Override
                    public void backgroundFailure(String what, IOException cause) {
                        warnings.accept("warning: " + what + ": " + cause.getMessage());
                    }
                });
    }
}
