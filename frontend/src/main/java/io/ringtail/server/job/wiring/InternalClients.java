package io.ringtail.server.job.wiring;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.Request;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.session.Caller;
import java.util.List;
import java.util.function.Consumer;

/** Makes and runs the jobs of one event loop that have no connection. Confined to the loop. */
interface InternalClients {

    Job job(Origin origin, Caller caller, Request request);

    /**
     * Runs jobs in a pipeline of their own.
     *
     * @param replied is given all replies, by a task of its own
     * @return the size of the replies if all jobs have run at once; otherwise -1
     */
    int run(List<Job> jobs, ClientState client, Consumer<byte[]> replied);
}
