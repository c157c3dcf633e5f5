package io.ringtail.cluster.execution;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.WriteKind;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of a client's current command from one attempt to the next. Reused for each command; confined to
 * the thread that runs it.
 *
 * <p>Invariant: what an attempt has found out about its command is forgotten only by {@link #nextCommand}. So no
 * command can go round in a circle.
 */
public final class Attempt {
    /** A millisecond apart. */
    private static final int RETRIES_MAX = 2000;
    private static final int MEMORY_RETRIES_MAX = 40;
    private static final int MEMORY_RETRY_MILLIS = 50;
    private static final int LEADER_RETRY_MILLIS = 5;

    /** Which reply of the turn is the command's: a failed write is told there. Negative when it has none. */
    public int replyIndex;
    /** Whether it may be answered from this node's data while other replicas have yet to confirm them. */
    public boolean showsReads;
    /** Whether an owner has handed it back, because it has to run in parts. */
    public boolean needsParts;
    /** Whether other replicas have not confirmed the leader's own records, so that it reads at a quorum. */
    public boolean distrustsStore;
    /** Whether it may write. Then it does not see what was read ahead without its slot's lock. */
    public boolean writes;
    /** Whether only a replica may run it, under its slot's lock. */
    public boolean needsReplica;
    /** Whether it runs under locks that leaders have granted, and ends with an entry. */
    public boolean isLed;

    /** Whether it is led, and has the locks of all slots. */
    public boolean clears;

    /** Whether its handler has made all its changes without a read. Its records are not fetched ahead then. */
    public boolean readsNothing;

    /** Whether its changes have to get their versions from this node. */
    public boolean writesHere;

    /** Whether it has messages that somebody hears, so that it waits for the client's earlier writes. */
    public boolean isHeard;

    /** Whether it takes the locks of its keys whatever it does: it queues for a slot, or its events need an order. */
    public boolean needsLocks;

    /** Whether a read has to run under locks: it has not found its records at one moment, or a key has expired. */
    boolean locksReads;

    /** Whether it has tried for locks in vain, and waits for them from now on. */
    public boolean hasLackedLocks;

    /** What a led command reads at, if that is not the connection's level. */
    @Nullable ConsistencyLevel readLevel;

    /** Until when it waits for a leader; 0 before it has had to. */
    long leaderDueNanos;

    /** How much of large values has to be fetched: all, none, or none if this node has them in memory. */
    public ValuePart wanted = ValuePart.ALL;

    /** How much longer than other commands it may take at another node. */
    public long extraMillis;

    /** What the command does to the size of the stores, its scripts aside. */
    public WriteKind commandKind = WriteKind.ADDS;

    /** How often a page was not there that its root refers to, and how often one had to be fetched. */
    int missedPages;

    int fetchedPages;
    boolean isPlaced;
    int retries;
    private int memoryRetries;
    private @Nullable ScriptAttempts scripts;

    public void nextCommand() {
        needsReplica = false;
        needsParts = false;
        distrustsStore = false;
        readsNothing = false;
        isHeard = false;
        needsLocks = false;
        locksReads = false;
        hasLackedLocks = false;
        leaderDueNanos = 0;
        missedPages = 0;
        fetchedPages = 0;
        retries = 0;
        memoryRetries = 0;
        scripts = null;
        extraMillis = 0;
    }

    public ScriptAttempts scripts() {
        if (scripts == null) {
            scripts = new ScriptAttempts();
        }
        return scripts;
    }

    /** What the command does to the size of the stores, with all that its scripts have called. */
    WriteKind writeKind() {
        return scripts == null ? commandKind : commandKind.and(scripts.writeKind);
    }

    /** See {@link ScriptAttempts#isLong}. */
    public boolean isLong() {
        return scripts != null && scripts.isLong;
    }

    public Collection<Key> undeclaredKeys() {
        return scripts == null ? List.of() : scripts.undeclared.values();
    }

    /** Whether it is settled that the command runs here, and its records have been asked for. */
    public boolean isPlaced() {
        return isPlaced;
    }

    /** Has a read run under its locks. */
    public void keepWritersOut() {
        locksReads = true;
        needsReplica = true;
    }

    /** Whether writers keep changing what it reads, so that it has to keep them out. */
    public boolean isOvertaken() {
        return locksReads || missedPages >= PageFetches.MISSED_UNTIL_LOCKED;
    }

    /** Counts a restart for {@link Restart.Reason#LATER}; false when there have been too many. */
    public boolean retries() {
        return ++retries <= RETRIES_MAX;
    }

    /** The same for a read that has found no memory: for about two seconds. */
    public boolean retriesForMemory() {
        return ++memoryRetries <= MEMORY_RETRIES_MAX;
    }

    public long retryMillis() {
        return memoryRetries > 0 ? MEMORY_RETRY_MILLIS : leaderDueNanos != 0 ? LEADER_RETRY_MILLIS : 1;
    }
}
