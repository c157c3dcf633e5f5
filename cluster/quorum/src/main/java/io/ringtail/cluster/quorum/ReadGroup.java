package io.ringtail.cluster.quorum;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one client's turn that were answered from this node's data. Their replies wait until enough other
 * replicas have confirmed that they hold the same versions.
 *
 * <p>{@link Confirmations} reports each read once, as confirmed or doubtful. A doubtful read has to be
 * repeated before the group is settled. Later reads of the same key by this client have to be repeated with it, so that
 * the client does not see an older value after a newer one ({@link #doubtAlso}).
 *
 * <p>Confined to the loop.
 */
public final class ReadGroup {
    /** In the place of the reply's index. */
    private static final int CANCELLED = -1;

    /** A group is not used again, so that each step costs an array: pipelines have few requests or many. */
    private static final int GROWTH = 4;

    private enum Reader {
        FETCH,
        CLIENT,
        BEFORE_LOCK
    }

    /** What has become of the doubtful reads. */
    private enum Repetition {
        DUE,
        DONE,
        /** Nobody is there to be told of any read. */
        ABANDONED
    }

    private int[] replyIndexes = new int[GROWTH];
    private long[] tokens = new long[GROWTH];
    private boolean[] doubtful = new boolean[GROWTH];
    private int count;
    private int cancelledCount;
    private int pending;
    private int doubtfulCount;
    private Repetition repetition = Repetition.DUE;
    private boolean hasUnanswered;
    private boolean hasLate;
    private boolean isByStamps = true;
    private final Reader reader;
    private @Nullable Runnable whenDone;
    private @Nullable List<Runnable> whenSettled;

    /** For reads that go to a quorum if they are doubtful. */
    public ReadGroup() {
        this(Reader.FETCH);
    }

    private ReadGroup(Reader reader) {
        this.reader = reader;
    }

    /** For a client's reads, which may be shown again if a write has overtaken them. */
    public static ReadGroup ofClient() {
        return new ReadGroup(Reader.CLIENT);
    }

    /** For reads that are made again under the lock of their slot if they are doubtful. */
    public static ReadGroup beforeLock() {
        return new ReadGroup(Reader.BEFORE_LOCK);
    }

    boolean isBeforeLock() {
        return reader == Reader.BEFORE_LOCK;
    }

    boolean isOfClient() {
        return reader == Reader.CLIENT;
    }

    /** Adds a read; its number in the group. */
    public int add(int replyIndex, long token, int confirmations) {
        if (count == tokens.length) {
            replyIndexes = Arrays.copyOf(replyIndexes, GROWTH * count);
            tokens = Arrays.copyOf(tokens, GROWTH * count);
            doubtful = Arrays.copyOf(doubtful, GROWTH * count);
        }
        replyIndexes[count] = replyIndex;
        tokens[count] = token;
        pending += confirmations;
        return count++;
    }

    /** So many of them are confirmed by one more replica each. */
    void confirmed(int reads) {
        ended(reads);
    }

    long token(int read) {
        return tokens[read];
    }

    void doubted(int read) {
        doubt(read);
        ended(1);
    }

    /** One of the reads is confirmed by the versions of its key. */
    void askedByVersions() {
        isByStamps = false;
    }

    /** Whether the confirmations hold for the whole slots of the keys. */
    public boolean isByStamps() {
        return isByStamps;
    }

    /** {@link #doubted} because a replica is lost, or an entry stays open. */
    void unanswered(int read) {
        hasUnanswered = true;
        doubted(read);
    }

    /** {@link #doubted} because a replica is late, and another may be asked. */
    void late(int read) {
        hasLate = true;
        doubted(read);
    }

    /** Whether each doubt is that of a write which this node is about to have, as far as it can tell. */
    public boolean isOnlyOvertaken() {
        return !hasUnanswered && !hasLate;
    }

    /** Whether each doubt is that of such a write, or of a replica that is late. */
    public boolean mayBeShownAgain() {
        return !hasUnanswered;
    }

    private void doubt(int read) {
        if (!doubtful[read] && replyIndexes[read] != CANCELLED) {
            doubtful[read] = true;
            doubtfulCount++;
        }
    }

    private void ended(int reads) {
        pending -= reads;
        Runnable listener = whenDone;
        try {
            if (pending == 0 && listener != null) {
                whenDone = null;
                listener.run();
            }
        } finally {
            maybeTellSettled();
        }
    }

    private void maybeTellSettled() {
        List<Runnable> listeners = whenSettled;
        if (listeners != null && isSettled()) {
            whenSettled = null;
            Listeners.tell(listeners);
        }
    }

    /**
     * Reads from number {@code first} on have no reply: the command was taken back, and will be run again. What becomes
     * of them does not matter.
     */
    public void cancel(int first) {
        for (int i = first; i < count; i++) {
            cancelledCount += replyIndexes[i] == CANCELLED ? 0 : 1;
            replyIndexes[i] = CANCELLED;
        }
    }

    /** How many reads there are, cancelled ones among them. */
    public int count() {
        return count;
    }

    /** Whether no reply tells of any of them. */
    public boolean isCancelled() {
        return cancelledCount == count;
    }

    /** Whether all have been told of. */
    public boolean isDone() {
        return pending == 0;
    }

    /** Has {@code listener} called when all have been told of; not called when that is so already. */
    public void whenDone(Runnable listener) {
        whenDone = listener;
    }

    /** Whether a read has to be repeated. */
    public boolean isDoubtful() {
        return doubtfulCount > 0;
    }

    /** Indexes of the replies that tell of a read which has to be repeated. */
    public BitSet doubtfulReplies() {
        BitSet indexes = new BitSet();
        for (int i = 0; i < count; i++) {
            if (doubtful[i]) {
                indexes.set(replyIndexes[i]);
            }
        }
        return indexes;
    }

    /**
     * Has reads of the keys that {@code earlier} has to repeat repeated here too, and those that follow them in
     * {@code earlier} itself. A command is repeated whole, so one doubtful key makes all keys of its reply doubtful.
     */
    public void doubtAlso(ReadGroup earlier) {
        Set<Long> repeatedTokens = new HashSet<>();
        if (earlier != this) {
            for (int i = 0; i < earlier.count; i++) {
                if (earlier.doubtful[i]) {
                    repeatedTokens.add(earlier.tokens[i]);
                }
            }
        }
        int end;
        for (int first = 0; first < count; first = end) {
            boolean isRepeated = false;
            for (end = first; end < count && replyIndexes[end] == replyIndexes[first]; end++) {
                isRepeated |= doubtful[end] || repeatedTokens.contains(tokens[end]);
            }
            for (int i = first; i < end && isRepeated && replyIndexes[i] != CANCELLED; i++) {
                doubt(i);
                repeatedTokens.add(tokens[i]);
            }
        }
    }

    /** Those that were doubtful have been read again. */
    public void repeated() {
        repetition = repetition == Repetition.DUE ? Repetition.DONE : repetition;
        maybeTellSettled();
    }

    /** The client is gone. That settles the group, whatever the replicas answer. */
    public void abandon() {
        repetition = Repetition.ABANDONED;
        maybeTellSettled();
    }

    /** Whether nothing can become of the replies any more but what they are. */
    public boolean isSettled() {
        return switch (repetition) {
            case DUE -> pending == 0 && doubtfulCount == 0;
            case DONE -> pending == 0;
            case ABANDONED -> true;
        };
    }

    /** Has {@code listener} called once the group is settled; not called when that is so already. */
    public void whenSettled(Runnable listener) {
        whenSettled = whenSettled == null ? new ArrayList<>(2) : whenSettled;
        whenSettled.add(listener);
    }

    /** Whether one of the reads is of a key with that token. */
    public boolean has(long token) {
        for (int i = 0; i < count; i++) {
            if (tokens[i] == token && replyIndexes[i] != CANCELLED) {
                return true;
            }
        }
        return false;
    }
}
