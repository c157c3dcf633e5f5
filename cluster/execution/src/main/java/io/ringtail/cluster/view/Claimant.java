package io.ringtail.cluster.view;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A job that is long, or has met an {@link Obstacle}: its {@link Claims}, its {@linkplain ThreadPermits permit} for a
 * thread, and its place in their lines. It lasts through all starts of the job. Confined to the thread that runs the
 * job.
 *
 * <p>Invariant: a job with a permit waits for nothing, and a job that waits for claims has none. A job that waits for
 * anything else keeps its claims only if it has waited for them, so that it cannot be sent from line to line for ever.
 */
public final class Claimant {
    final Claims claims;
    final Ticket ticket;

    private @Nullable Obstacle obstacle;
    private @Nullable ThreadPermits permits;

    public Claimant(Claims claims) {
        this.claims = claims;
        this.ticket = claims.newTicket();
    }

    /** Takes a permit, or has the job start again when it has one. */
    public void takeThread(ThreadPermits from) {
        permits = from;
        if (!from.tryTake(ticket)) {
            throw Restart.at(new Obstacle.NoThread(from));
        }
    }

    /** Notes why the job's last start has ended. */
    public void met(Obstacle found) {
        obstacle = found;
    }

    /** Waits for the obstacle that was met last. The listener is called once, on any thread, when the wait is over. */
    public void await(Runnable whenOver) {
        ticket.whenWoken(whenOver);
        switch (Objects.requireNonNull(obstacle)) {
            case Obstacle.Claim claim -> {
                releaseThread();
                claims.await(ticket, claim);
            }
            case Obstacle.NoThread(ThreadPermits threads) -> {
                claims.remove(ticket, true);
                threads.await(ticket);
            }
            case Obstacle.Work work -> {
                releaseThread();
                claims.remove(ticket, true);
                work.whenOver().accept(ticket::wake);
            }
        }
    }

    /** Gives up claims and permit, and ends a wait. The job keeps its age, and remembers what it has touched. */
    public void release() {
        claims.remove(ticket, false);
        releaseThread();
        ticket.wake();
    }

    private void releaseThread() {
        if (permits != null) {
            permits.remove(ticket);
        }
    }
}
