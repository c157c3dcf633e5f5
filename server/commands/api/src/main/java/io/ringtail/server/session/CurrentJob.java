package io.ringtail.server.session;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a handler may ask of the job that it runs in. Confined to the thread that runs the job. */
public interface CurrentJob {

    Caller caller();

    /** Null unless the job runs in its client's own pipeline. */
    @Nullable
    Session session();

    /** Whether the command is one of a transaction. It must not wait then. */
    boolean isInTransaction();

    /** What the job has waited for is here: it runs again. On the job's event loop. */
    void resume();

    /** Keeps the job's reply from being sent. Any thread may run the result, which lets the reply go. */
    Runnable holdReply();

    /**
     * The result of work that goes on elsewhere, for a command flagged {@code AWAITS}. The first call begins the work.
     * Until that has ended the handler is restarted. What the work has failed with is thrown.
     *
     * <p>A call behind the one that has returned a result begins further work. Its result is then returned by the first
     * call of the restarted handler.
     */
    byte[] await(Supplier<CompletableFuture<byte[]>> work);

    /** Has parts run in place of the job. The handler then ends by a restart. */
    void runInParts(Parts parts);

    /**
     * Whether a write has just brought elements for its blocked client. It has to take them before the next command, so
     * it should not go to the background.
     */
    default boolean isWoken() {
        return false;
    }
}
