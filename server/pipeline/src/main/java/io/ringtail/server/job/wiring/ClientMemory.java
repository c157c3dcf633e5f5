package io.ringtail.server.job.wiring;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.job.pipeline.ReplyMemory;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Who has to give way when all clients together reach the {@link MemoryBudget}: whoever holds most, as Redis'
 * {@code maxmemory-clients} has it. So one that needs little is served, whatever others do.
 *
 * <p>One per listener. Safe for concurrent use.
 */
public final class ClientMemory {
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(ClientMemory.class));
    /**
     * After a search in vain nobody is searched for again before this: there may be thousands of clients, each of which
     * asks.
     */
    private static final long SEARCH_INTERVAL_NANOS = 5_000_000;

    private final MemoryBudget budget;
    private final Sessions sessions;
    private volatile long searchedNanos = System.nanoTime() - SEARCH_INTERVAL_NANOS;
    private volatile long mostFound;

    public ClientMemory(MemoryBudget budget, Sessions sessions) {
        this.budget = budget;
        this.sessions = sessions;
    }

    public MemoryBudget budget() {
        return budget;
    }

    /**
     * Why a client may not hold so many bytes more; null when it may, be it because another gives up what it holds.
     *
     * @param heldBytes what it holds already
     */
    public @Nullable String refusal(@Nullable Session client, long heldBytes, long bytes) {
        if (budget.hasRoomFor(bytes)
                || (bytes <= budget.limitBytes() && hasLargestGiveWay(client, heldBytes + bytes))) {
            return null;
        }
        WARNINGS.warn(
                "refused a request of {}, which holds {} bytes: {}",
                client == null ? "no connection" : client.peer(),
                heldBytes,
                budget.refusal(bytes));
        return budget.refusal(bytes);
    }

    /**
     * Has the client that holds most give up that, if it is another and holds more than so many bytes; false when there
     * is none.
     */
    public boolean hasLargestGiveWay(@Nullable Session client, long bytes) {
        long now = System.nanoTime();
        if (now - searchedNanos < SEARCH_INTERVAL_NANOS && mostFound <= bytes) {
            return false;
        }
        Session largest = null;
        long most = 0;
        for (Session session : sessions.all()) {
            long held = session == client ? 0 : session.connection().heldBytes();
            if (held > most) {
                most = held;
                largest = session;
            }
        }
        searchedNanos = now;
        mostFound = most;
        if (largest == null || most <= bytes) {
            return false;
        }
        mostFound = Long.MAX_VALUE;
        largest.connection().giveWay(budget.refusal(0));
        return true;
    }

    ReplyMemory forPipeline(@Nullable Session client) {
        return new ReplyMemory(forReplies(client), budget);
    }

    /**
     * What replies ask that are made for a client, on any thread. A command whose reply is refused memory fails like
     * any other.
     */
    BufferMemory forReplies(@Nullable Session client) {
        return new BufferMemory() {
            @Override
            public @Nullable String refusal(long bytes) {
                String refusal = ClientMemory.this.refusal(client, 0, bytes);
                if (refusal != null) {
                    throw new CommandFailure(refusal);
                }
                return null;
            }

            @Override
            public void add(long bytes) {
                budget.add(bytes);
            }
        };
    }
}
