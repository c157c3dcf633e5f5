package io.ringtail.cluster.fetch;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.WriteKind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The part of the {@link JobFindings} that only a job with scripts has. */
public final class ScriptFindings {
    /** Of {@code math.random}, so that each run chooses the same keys. */
    public final long randomSeed = ThreadLocalRandom.current().nextLong();

    /** One key of each slot that the job has come upon without the lock, in that order. */
    private final Map<LockGrant.Request, Key> undeclared = new LinkedHashMap<>();

    private int fetches;
    private WriteKind writeKind = WriteKind.REMOVES;

    public void cameUpon(LockGrant.Request lock, Key key) {
        undeclared.putIfAbsent(lock, key);
    }

    Collection<Key> undeclaredKeys() {
        return undeclared.values();
    }

    /** Counts a restart for a record or a lock, and returns how many there have been. */
    public int countFetch() {
        return ++fetches;
    }

    /** A script has called a command of this kind. */
    public void called(WriteKind kind) {
        writeKind = writeKind.and(kind);
    }

    WriteKind writeKind() {
        return writeKind;
    }
}
