package io.ringtail.cluster.view;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A job that is long, or has met an {@link Obstacle}: its {@link Claims}, its {@linkplain ThreadPermits permit} for a
 * thread, and its place in their lines. It lasts through all starts of the job. Confined to the thread that runs the
 * job, except for {@link #wake}.
 *
 * <p>Invariant: a job with a permit waits for nothing, and a job that waits for claims has none. A job that waits for
 * anything else keeps its claims only if it has waited for them, so that it cannot be sent from line to line for ever.
 */
public final class Claimant {
    static final Comparator<Claimant> OLDEST_FIRST = Comparator.comparingLong(job -> job.number);

    /** With regard to all of {@link #modes}. */
    enum Standing {
        NONE,
        WAITS,
        HOLDS,
        /** It holds claims that it has waited for. */
        WAS_GRANTED
    }

    /** Older jobs have smaller numbers. */
    final long number;

    /** By token, what the starts of the job have touched. This and the next are changed under the claims' monitor. */
    final Map<Long, ClaimMode> modes = new HashMap<>();

    Standing standing = Standing.NONE;

    private final Claims claims;
    private final AtomicReference<@Nullable Runnable> listener = new AtomicReference<>();
    private @Nullable Obstacle obstacle;
    private @Nullable ThreadPermits permits;

    Claimant(Claims claims, long number) {
        this.claims = claims;
        this.number = number;
    }

    Claims claims() {
        return claims;
    }

    /** Takes a permit, or has the job start again when it has one. */
    public void takeThread(ThreadPermits from) {
        permits = from;
        if (!from.tryTake(this)) {
            throw Restart.at(new Obstacle.NoThread(from));
        }
    }

    /** Notes why the job's last start has ended. */
    public void met(Obstacle found) {
        obstacle = found;
    }

    /** Waits for the obstacle that was met last. The listener is called once, on any thread, when the wait is over. */
    public void await(Runnable whenOver) {
        listener.set(whenOver);
        switch (Objects.requireNonNull(obstacle)) {
            case Obstacle.Claim claim -> {
                releaseThread();
                claims.await(this, claim);
            }
            case Obstacle.NoThread(ThreadPermits threads) -> {
                claims.remove(this, true);
                threads.await(this);
            }
            case Obstacle.Work work -> {
                releaseThread();
                claims.remove(this, true);
                work.whenOver().accept(this::wake);
            }
        }
    }

    /** Gives up claims and permit, and ends a wait. The job keeps its age, and remembers what it has touched. */
    public void release() {
        claims.remove(this, false);
        releaseThread();
        wake();
    }

    private void releaseThread() {
        if (permits != null) {
            permits.remove(this);
        }
    }

    void wake() {
        Runnable waiting = listener.getAndSet(null);
        if (waiting != null) {
            waiting.run();
        }
    }
}
