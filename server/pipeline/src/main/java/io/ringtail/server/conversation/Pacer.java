package io.ringtail.server.conversation;

import io.ringtail.protocol.Request;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.security.Account;
import io.ringtail.server.security.RateLimiter;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Session;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection within the {@code maxrate} of its user. Each request takes a token. When there is none, the
 * connection borrows a <i>batch</i> and sleeps until that is due. A connection waits for one batch at a time, so the
 * connections of a user take turns. Confined to the event loop.
 *
 * <p>Waking for each request would cost a timer and a write to the socket each time. So the batch doubles while the
 * connection keeps coming back for more. A connection that sends little borrows single tokens, and wastes none.
 */
final class Pacer {
    private static final int BATCH_MAX = 64;
    /** Batches are so small that all connections of a user can have so many turns in a second. */
    private static final int ROUNDS_PER_SECOND = 4;
    /** A connection that uses up its batch within this time gets a larger one. */
    private static final long HUNGRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A sleeping connection notices within this time that the limit has changed. */
    private static final long SLEEP_MILLIS_MAX = 500;

    private final LoopTurns turns;
    private final Session session;
    private final Input input;
    private final Pipeline pipeline;
    /** The lender of the last batch. The rest of a batch is void under another user or another limit. */
    private @Nullable RateLimiter lender;

    private int batch;
    private int tokensLeft;
    private long dueNanos;

    Pacer(LoopTurns turns, Session session, Input input, Pipeline pipeline) {
        this.turns = turns;
        this.session = session;
        this.input = input;
        this.pipeline = pipeline;
    }

    /**
     * Returns false if the request may run now. Otherwise the request waits as the head of the pipeline. The requests
     * behind it wait too, and the conversation stops reading when there are many of them.
     */
    boolean holdsBack(Request request) {
        if (!(session.principal() instanceof Account account)
                || !(account.rate() instanceof RateLimiter bucket)
                || isExempt(request)
                || tryPass(account, bucket)) {
            return false;
        }
        await(pipeline.holdBack(input.keep(request)));
        pipeline.forgetFetched();
        return true;
    }

    /** Every connection begins as the default user, whose limit must not hold up the logins of other users. */
    private boolean isExempt(Request request) {
        return !session.isAuthenticated()
                || (session.userName().equals(Principal.DEFAULT_NAME)
                        && (request.is(0, "AUTH") || request.is(0, "HELLO")));
    }

    private boolean tryPass(Account account, RateLimiter bucket) {
        if (bucket == lender && tokensLeft > 0) {
            tokensLeft--;
            return true;
        }
        long nowNanos = turns.nanoTime();
        if (bucket.tryTake(nowNanos)) {
            return true;
        }
        boolean isHungry = bucket == lender && nowNanos - dueNanos < HUNGRY_NANOS;
        int fairShare = bucket.tokensPerSecond() / ROUNDS_PER_SECOND / Math.max(1, account.clientCount());
        batch = isHungry ? Math.clamp(Math.min(2L * batch, fairShare), 1, BATCH_MAX) : 1;
        lender = bucket;
        tokensLeft = batch - 1;
        dueNanos = bucket.borrow(batch, nowNanos);
        account.countWait();
        return false;
    }

    /** Runs a step in a later turn, when the batch is due or the limit has changed. */
    private void await(Runnable step) {
        long millis = Math.ceilDiv(dueNanos - turns.nanoTime(), TimeUnit.MILLISECONDS.toNanos(1));
        turns.schedule(() -> wake(step), Math.clamp(millis, 1, SLEEP_MILLIS_MAX));
    }

    private void wake(Runnable step) {
        if (dueNanos - turns.nanoTime() > 0
                && session.principal() instanceof Account account
                && account.rate() == lender) {
            await(step);
        } else {
            // The client was not idle while it waited.
            session.activeAt(System.currentTimeMillis());
            step.run();
        }
    }
}
