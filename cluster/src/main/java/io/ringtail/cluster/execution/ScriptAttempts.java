package io.ringtail.cluster.execution;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.WriteKind;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** What the attempts at a command with scripts have found out. Part of its {@link Attempt}. */
public final class ScriptAttempts {
    /** Of {@code math.random}, so that each attempt chooses the same keys. */
    public final long randomSeed = ThreadLocalRandom.current().nextLong();

    /** One key of each slot that it has come upon without the lock, in that order. */
    final Map<Loan.Wish, Key> undeclared = new LinkedHashMap<>();

    /** Tokens of the keys that it has touched while suspended. */
    final Set<Long> touched = new HashSet<>();

    /** Whether it runs with a {@link Suspension}. */
    public boolean isLong;

    /** How often it has started again for a record or a lock. */
    public int fetches;

    /** Of all commands that its scripts have called. */
    public WriteKind writeKind = WriteKind.REMOVES;
}
