package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Job;
import org.jspecify.annotations.Nullable;

/**
 * Whom a pipeline's reply writer asks for memory. A read whose reply finds none has done nothing yet: it is tried
 * again for about two seconds, while replies of others are sent. Only then another client has to give way, or the read
 * is refused.
 *
 * <p>One per pipeline. Confined to its event loop, but for {@link #refusal} and {@link #add}, which a worker calls
 * that has the reply writer.
 */
public final class ReplyMemory implements BufferMemory {
    static final int LOOK_MILLIS = 20;
    private static final int LOOKS = 100;

    private final BufferMemory shared;
    private final MemoryBudget budget;
    /** What the loop runs; null while a worker has the writer. */
    private @Nullable Job running;

    private long neededBytes;
    private long missingBytes;
    private int looks;

    /** @param shared has others give way */
    public ReplyMemory(BufferMemory shared, MemoryBudget budget) {
        this.shared = shared;
        this.budget = budget;
    }

    /** The loop begins to run a request. */
    void begins(Job job) {
        running = job;
        neededBytes = 0;
    }

    /**
     * The request was answered, or waits for something; whether it is to be run again, for there was no memory for its
     * reply.
     */
    boolean ended(boolean isAnswered) {
        running = null;
        if (isAnswered && missingBytes == 0) {
            looks = 0;
        }
        return missingBytes > 0;
    }

    /** Whether a request that is to be run again has to wait still. */
    boolean isMissing() {
        if (missingBytes > 0 && ++looks < LOOKS && !budget.hasRoomFor(missingBytes)) {
            return true;
        }
        missingBytes = 0;
        return false;
    }

    @Override
    public @Nullable String refusal(long bytes) {
        Job job = running;
        neededBytes += bytes;
        boolean isRead = job != null && job.isLookedUp() && job.command().has(CommandFlag.READONLY);
        if (isRead && looks < LOOKS && !budget.hasRoomFor(bytes) && neededBytes <= budget.limitBytes()) {
            missingBytes = neededBytes;
            throw new CommandFailure(budget.refusal(bytes));
        }
        return shared.refusal(bytes);
    }

    @Override
    public void add(long bytes) {
        shared.add(bytes);
    }
}
