package io.ringtail.server.session;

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

    /** Has parts run in place of the job. The handler then ends by a restart. */
    void runInParts(Parts parts);
}
