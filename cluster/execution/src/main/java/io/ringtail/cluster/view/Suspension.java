package io.ringtail.cluster.view;

import io.ringtail.engine.Spill;
import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.StoppedClocks.StoppedClock;
import io.ringtail.engine.record.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command that keeps its staged changes while it lets go of the exclusive section: a long script, a command in the
 * background, or a transaction with one. Its {@linkplain StoppedClocks clock stands still}.
 * On a node alone it has {@link Claims} on its keys, in
 * a cluster their slots' locks.
 *
 * <p>It belongs to one thread at a time: the client's, or, from {@link #leave} to {@link #comeBack}, that of its
 * script. The client's thread may {@link #end} it at any time.
 */
public final class Suspension implements KeyGuard {
    /** A command that touches more keys claims all keys instead, so that its claims take bounded memory. */
    private static final long TOKENS_MAX = Runtime.getRuntime().maxMemory() / 4096;

    final Changes changes = new Changes();
    final StoppedClock clock;

    private final Claimant claimant;
    private final Map<Class<?>, Object> parts = new HashMap<>();
    private final boolean isDistributed;

    /** The key that was kept alive last. Its elements follow by the thousand, and need not take the clocks' monitor. */
    private long keptToken;

    private boolean hasKept;
    private @Nullable Runnable errand;
    private Runnable wake = () -> {};
    private Runnable whenEnded = () -> {};
    private volatile @Nullable Spill spill;
    private volatile boolean isAway;
    private volatile boolean isInterrupted;

    /** In the exclusive section. */
    public Suspension(Claimant claimant, Supplier<StoppedClock> stopping, boolean isDistributed) {
        this.claimant = claimant;
        this.isDistributed = isDistributed;
        if (!isDistributed) {
            claimant.claims.begin(claimant.ticket);
        }
        clock = stopping.get();
    }

    public boolean isDistributed() {
        return isDistributed;
    }

    /** What the path keeps from one step to the next: one object of each class. */
    public <T> T part(Class<T> type, Supplier<T> first) {
        Object part = parts.get(type);
        if (part == null) {
            part = first.get();
            parts.put(type, part);
        }
        return type.cast(part);
    }

    public boolean has(Class<?> part) {
        return parts.containsKey(part);
    }

    public void drop(Class<?> part) {
        parts.remove(part);
    }

    /** Says what starts the other thread. Returns what ends this thread's step. */
    public Restart suspend(Runnable start) {
        errand = start;
        isAway = true;
        return Pause.SUSPENDED.restart();
    }

    public boolean isAway() {
        return isAway;
    }

    /** The client's thread has let go of everything. {@code resume} is called when it is to go on. */
    public void leave(Runnable resume) {
        Runnable start = errand;
        if (start != null) {
            errand = null;
            wake = resume;
            start.run();
        }
    }

    public void comeBack() {
        isAway = false;
        wake.run();
    }

    public void whenEnded(Runnable listener) {
        whenEnded = listener;
    }

    /** Ends a scan over the keys, and refuses further claims. From any thread. */
    public void interrupt() {
        isInterrupted = true;
    }

    /** Throws if the command has been ended. */
    public void checkAlive() {
        if (isInterrupted) {
            throw Pause.BUSY.restart();
        }
    }

    /** The claims stay with the job's {@link Claimant}. */
    public void end() {
        interrupt();
        clock.close();
        whenEnded.run();
        closeSpill();
    }

    @Nullable
    Spill spill() {
        return spill;
    }

    /** The spill is closed when this ends, unless it is taken before. */
    void keep(Spill made) {
        spill = made;
        if (isInterrupted) {
            closeSpill();
        }
        checkAlive();
    }

    synchronized @Nullable Spill takeSpill() {
        Spill taken = spill;
        spill = null;
        return taken;
    }

    private void closeSpill() {
        Spill taken = takeSpill();
        if (taken != null) {
            taken.close();
        }
    }

    /** Keeps a key from expiring. If it has been seen expired already, the command starts again at a later time. */
    public void keepAlive(Key key) {
        if (!(hasKept && key.token() == keptToken) && !clock.keep(key.token())) {
            throw Pause.LATER.restart();
        }
        hasKept = true;
        keptToken = key.token();
    }

    @Override
    public void reads(Key key) {
        claim(key.token(), ClaimMode.READ);
    }

    @Override
    public void writes(@Nullable Key key) {
        claim(key == null ? Claims.ALL_KEYS : key.token(), ClaimMode.WRITE);
    }

    private void claim(long token, ClaimMode mode) {
        if (isDistributed || claimant.ticket.modes.get(Claims.ALL_KEYS) == ClaimMode.WRITE) {
            return;
        }
        ClaimMode held = claimant.ticket.modes.get(token);
        if (token == Claims.ALL_KEYS || (held == null && claimant.ticket.modes.size() >= TOKENS_MAX)) {
            claimant.claims.add(this::checkAlive, claimant.ticket, Claims.ALL_KEYS, ClaimMode.WRITE);
        } else if (held != mode && held != ClaimMode.WRITE) {
            claimant.claims.add(this::checkAlive, claimant.ticket, token, mode);
        }
    }
}
