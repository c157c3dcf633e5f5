package io.ringtail.server.job.wiring;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.loop.NodeThreads;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Parts;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Parts} of one job, each as a job of its own. Confined to the job's event loop. */
final class PartsRun {

    private static final Logger LOG = LoggerFactory.getLogger(PartsRun.class);

    private final InternalClients clients;
    private final Parts parts;
    private final Caller caller;
    private final ClientState client;
    private final Consumer<byte @Nullable []> replied;
    private final long startNanos = System.nanoTime();
    private byte[][] replies = {};
    private int missing;

    PartsRun(
            InternalClients clients,
            Parts parts,
            Caller caller,
            ClientState client,
            Consumer<byte @Nullable []> replied) {
        this.clients = clients;
        this.parts = parts;
        this.caller = caller;
        this.client = client;
        this.replied = replied;
    }

    void goOn() {
        List<byte[]> answered = Arrays.asList(replies);
        if (!parts.blocks()) {
            run(parts.next(answered));
            return;
        }
        NodeThreads.startVirtual("parts", () -> {
            try {
                List<Parts.Part> next = parts.next(answered);
                clients.loop.turns().execute(() -> run(next));
            } catch (RuntimeException | OutOfMemoryError e) {
                clients.loop.turns().execute(() -> replied.accept(Job.errorReply("ERR internal error")));
                LOG.error("a command of client {} failed between its parts", caller.peer(), e);
            }
        });
    }

    private void run(List<Parts.Part> next) {
        if (next.isEmpty()) {
            Request logged = parts.logged();
            if (logged != null) {
                clients.dispatcher.statistics().logIfSlow(caller, logged, System.nanoTime() - startNanos);
            }
            replied.accept(parts.leavesWork() ? null : parts.reply());
            return;
        }
        replies = new byte[next.size()][];
        missing = next.size();
        // Parts that run at the same time would be heard in any order.
        int together = clients.services.messaging().mayHearCommands() ? 1 : next.size();
        for (int i = 0; i < together; i++) {
            begin(next, i, together);
        }
    }

    /** @param together how many parts run at the same time */
    private void begin(List<Parts.Part> all, int index, int together) {
        ClientState state = ClientState.actingFor(client);
        state.trace(parts.trace());
        int ignored = clients.run(jobOf(all.get(index)), state, reply -> {
            replies[index] = reply;
            if (--missing == 0) {
                goOn();
            } else if (index + together < all.size()) {
                begin(all, index + together, together);
            }
        });
    }

    private Job jobOf(Parts.Part part) {
        Origin origin = parts.logged() == null ? Origin.CLIENT : Origin.TRY;
        Caller of = caller.inDatabase(part.database());
        if (!part.transaction()) {
            return clients.job(origin, of, part.requests().getFirst());
        }
        CommandTable table = clients.services.table();
        return Job.of(
                origin,
                of,
                table.require(Job.EXEC),
                Job.EXEC,
                QueuedTransaction.of(table, part.requests(), part.watched()));
    }
}
