package io.ringtail.cluster.replica;

import io.ringtail.cluster.transport.Loop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of entries that this node has accepted and not put into its store. Such an entry may be committed, and other
 * replicas may show it. A read at a majority meets at least one replica that has accepted it, and waits there. So
 * nobody sees half of an entry, and reads need no leader.
 *
 * <p>A reader asks here before it reads the store; a mark is removed after the store has changed. One for each node.
 * Safe for concurrent use; marks are added and removed under a stripe of the store's write lock.
 */
public final class UnappliedKeys {

    /** Why a read has failed that waited here in vain. */
    public static final String UNSETTLED = "a change of the key is neither committed nor void yet";

    private static final int CELLS = 1 << 15;

    /** The keys of one proposal. */
    public static final class Mark {
        /** Null for all keys. */
        private long @Nullable [] tokens;

        private final boolean mayBeOwn;
        private final Set<Wait> waits = new LinkedHashSet<>();

        /** Whether other replicas may show it before a majority has stored it. */
        private final boolean mayBeShown;

        private Mark(long @Nullable [] tokens, boolean mayBeOwn, boolean mayBeShown) {
            this.mayBeShown = mayBeShown;
            this.tokens = tokens;
            this.mayBeOwn = mayBeOwn;
        }

        private boolean has(long token) {
            for (int i = 0; tokens != null && i < tokens.length; i++) {
                if (tokens[i] == token) {
                    return true;
                }
            }
            return tokens == null;
        }

        /** A scan does not wait for chunks, which take long, and which no replica shows early. */
        private boolean holdsUp(long fromToken, long throughToken) {
            if (fromToken == throughToken) {
                return has(fromToken);
            }
            return mayBeShown && tokens != null && Arrays.stream(tokens).anyMatch(each ->
                    Long.compareUnsigned(each - fromToken, throughToken - fromToken) <= 0);
        }
    }

    private static final class Wait {
        final List<Mark> marks = new ArrayList<>(1);
        final long fromToken;
        final long throughToken;
        final Runnable passed;

        Wait(long fromToken, long throughToken, Runnable passed) {
            this.fromToken = fromToken;
            this.throughToken = throughToken;
            this.passed = passed;
        }

        void pass(Mark mark) {
            if (marks.remove(mark) && marks.isEmpty()) {
                passed.run();
            }
        }
    }

    private final AtomicIntegerArray cells = new AtomicIntegerArray(CELLS);
    private final AtomicInteger ofAllKeys = new AtomicInteger();
    private final Set<Mark> marks = new LinkedHashSet<>();
    private final long patienceMillis;
    private volatile boolean isIgnored;
    private volatile boolean isEmpty = true;

    public UnappliedKeys(long patienceMillis) {
        this.patienceMillis = patienceMillis;
    }

    /** Lets all reads pass while there are no leaders, who could settle an entry. */
    public void ignore(boolean isSo) {
        isIgnored = isSo;
    }

    /**
     * @param tokens null stands for all keys
     * @param mayBeOwn whether this node may have made the changes
     */
    public synchronized Mark add(long @Nullable [] tokens, boolean mayBeOwn, boolean isInChunks) {
        Mark mark = new Mark(tokens, mayBeOwn, !isInChunks);
        marks.add(mark);
        count(tokens, 1);
        return mark;
    }

    public synchronized void remove(Mark mark) {
        marks.remove(mark);
        count(mark.tokens, -1);
        for (Wait wait : mark.waits) {
            wait.pass(mark);
        }
    }

    /** Leaves only some keys marked. Reads of the others go on. */
    public synchronized void narrow(Mark mark, long[] tokens) {
        long[] former = mark.tokens;
        mark.tokens = tokens;
        // In this order, so that no reader finds a key unmarked that stays marked.
        count(tokens, 1);
        count(former, -1);
        for (Wait wait : List.copyOf(mark.waits)) {
            if (!mark.holdsUp(wait.fromToken, wait.throughToken)) {
                mark.waits.remove(wait);
                wait.pass(mark);
            }
        }
    }

    private void count(long @Nullable [] tokens, int more) {
        if (tokens == null) {
            ofAllKeys.addAndGet(more);
        } else {
            for (long token : tokens) {
                cells.setRelease(cell(token), cells.getPlain(cell(token)) + more);
            }
        }
        isEmpty = marks.isEmpty();
    }

    private static int cell(long token) {
        return (int) token & (CELLS - 1);
    }

    public boolean mayHave(long token) {
        // A mark of all keys may be narrowed between the two reads. The cell has counted it by then, so it comes last.
        return !isEmpty && (ofAllKeys.get() != 0 || cells.get(cell(token)) != 0) && !isIgnored;
    }

    /** The same for the keys from one token through another. */
    public boolean mayHave(long fromToken, long throughToken) {
        return fromToken == throughToken ? mayHave(fromToken) : !isEmpty && !isIgnored;
    }

    /** Whether this node has made a change of a key that may still reach the stores. */
    public boolean hasOwn(long token) {
        if (!mayHave(token)) {
            return false;
        }
        synchronized (this) {
            return marks.stream().anyMatch(mark -> mark.mayBeOwn && mark.has(token));
        }
    }

    /**
     * Waits for the entries that have a key now, and not for later ones.
     *
     * @param told on the loop, and not from within this call, whether they were settled in time
     */
    public void await(long token, Loop loop, Consumer<Boolean> told) {
        await(token, token, loop, told);
    }

    /** The same for the keys from one token through another. */
    public void await(long fromToken, long throughToken, Loop loop, Consumer<Boolean> told) {
        await(fromToken, throughToken, patienceMillis, loop, told);
    }

    /** The same for so long. */
    public synchronized void await(long fromToken, long throughToken, long millis, Loop loop, Consumer<Boolean> told) {
        Wait wait = new Wait(fromToken, throughToken, () -> loop.execute(() -> told.accept(true)));
        for (Mark mark : marks) {
            if (mark.holdsUp(fromToken, throughToken)) {
                wait.marks.add(mark);
                mark.waits.add(wait);
            }
        }
        if (wait.marks.isEmpty()) {
            wait.passed.run();
            return;
        }
        loop.schedule(() -> {
            if (giveUp(wait)) {
                told.accept(false);
            }
        }, millis);
    }

    private synchronized boolean giveUp(Wait wait) {
        wait.marks.forEach(mark -> mark.waits.remove(wait));
        return !wait.marks.isEmpty();
    }
}
