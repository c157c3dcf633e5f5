package io.ringtail.server.security;

import io.ringtail.server.session.Principal;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A user over time. Sessions hold it, so a change applies to their next command. Safe for concurrent use. */
public final class Account implements Principal {
    /**
     * What a user takes of this node now.
     *
     * @param isAtRate whether a command of the user has waited in the last seconds
     * @param waits how often a connection has had to wait for the rate, since the start
     */
    public record Use(String name, UserLimits limits, int clients, boolean isAtRate, long refusedLogins, long waits) {
        public boolean isFull() {
            return limits.clientsMax() > 0 && clients >= limits.clientsMax();
        }
    }

    final LongAdder refusedLogins = new LongAdder();

    private final LongAdder waits = new LongAdder();
    private final AtomicInteger clientCount = new AtomicInteger();
    private final String name;
    private volatile User user;
    private volatile boolean isRestricted;
    private volatile @Nullable RateLimiter rate;

    Account(String name, User user) {
        this.name = name;
        this.user = user;
        isRestricted = user.isRestricted();
        followRate();
    }

    public User user() {
        return user;
    }

    void user(User changed) {
        user = changed;
        isRestricted = changed.isRestricted();
        followRate();
    }

    private void followRate() {
        int wanted = user.limits().commandsPerSecondMax();
        RateLimiter before = rate;
        if (wanted != (before == null ? 0 : before.tokensPerSecond())) {
            rate = wanted == 0 ? null : new RateLimiter(wanted, System.nanoTime());
        }
    }

    /** Null for a user without {@code maxrate}. Another rate has another bucket. */
    public @Nullable RateLimiter rate() {
        return rate;
    }

    public void countWait() {
        waits.increment();
    }

    /** Takes a place among the user's {@code maxclients}; false if there is none. */
    boolean tryEnter() {
        int limit = user.limits().clientsMax();
        int countMax = limit == 0 ? Integer.MAX_VALUE : limit;
        return clientCount.getAndUpdate(count -> count < countMax ? count + 1 : count) < countMax;
    }

    void leave() {
        clientCount.decrementAndGet();
    }

    public int clientCount() {
        return clientCount.get();
    }

    Use use(long nowNanos) {
        boolean isAtRate = rate instanceof RateLimiter bucket && bucket.isExhausted(nowNanos);
        return new Use(name, user.limits(), clientCount(), isAtRate, refusedLogins.sum(), waits.sum());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isRestricted() {
        return isRestricted;
    }

    @Override
    public String permissions() {
        return user.permissions();
    }
}
