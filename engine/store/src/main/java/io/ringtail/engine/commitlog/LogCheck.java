package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads a commit log as a start would, and changes nothing. For tools that hold the lock of its store. Stateless. */
public final class LogCheck {
    private LogCheck() {}

    /**
     * Returns the numbers of the spills that a start would merge.
     *
     * @throws CorruptionException if a start would refuse the log: it is another store's, or parts of it are missing
     */
    public static SortedSet<Long> rehearseStart(
            FileSystem files, Path directory, CommitLogOptions options, LogPosition replayFrom) throws IOException {
        OpenSpills spills = new OpenSpills();
        Recovery.rehearse(new LogContext(files, directory, options, CommitLogListener.NONE), replayFrom, spills);
        return spills.numbers;
    }

    private static final class OpenSpills extends CommitLogReplay.Ignoring {
        private final SortedSet<Long> numbers = new TreeSet<>();

        @Override
        public void note(long id, byte[] note) {
            if (id == SpillNote.ID) {
                numbers.clear();
                SpillNote.decode(note).forEach(item -> numbers.add(item.spillNumber()));
            }
        }
    }
}
