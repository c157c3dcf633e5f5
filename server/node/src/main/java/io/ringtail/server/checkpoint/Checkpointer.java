package io.ringtail.server.checkpoint;

import io.ringtail.engine.resident.WantedCheckpoints;
import io.ringtail.engine.resident.WantedCheckpoints.Wanted;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.session.Parts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the {@link CheckpointCommand}s for the trees that this node's store wants checkpoints of, one step after the
 * other. It knows nothing of leaders: a step goes where any write of its key goes. Confined to one event loop, but for
 * {@link #start}.
 */
public final class Checkpointer {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

    /** Trees whose checkpoints are under way at a time. */
    private static final int CONCURRENT = 16;

    /** Between two steps for one tree. A step takes each replica a fraction of a millisecond. */
    private static final long REST_MILLIS = 3;

    /** A step that has failed keeps its place for so long, so that a cluster in trouble is not asked all the time. */
    private static final long FAILED_REST_MILLIS = 500;

    private final WantedCheckpoints wanted;
    private final OwnCommands commands;
    private final Turns turns;

    /** The latest wish for each tree whose checkpoint is under way. */
    private final Map<ByteBuffer, Wanted> running = new HashMap<>();

    public Checkpointer(WantedCheckpoints wanted, OwnCommands commands) {
        this.wanted = wanted;
        this.commands = commands;
        this.turns = commands.turns();
    }

    public void start() {
        wanted.listen(() -> turns.execute(this::beginMore));
    }

    /** Wishes are ignored from now on. Any thread may call it. */
    public void stop() {
        wanted.listen(() -> {});
    }

    private void beginMore() {
        while (running.size() < CONCURRENT && wanted.take() instanceof Wanted next) {
            ByteBuffer name = next.name();
            boolean isNew = !running.containsKey(name);
            running.merge(name, next, Wanted::merge);
            if (isNew) {
                step(next);
            }
        }
    }

    private void step(Wanted tree) {
        var unused = commands.run(0, CheckpointCommand.request(tree)).thenAccept(reply -> {
            if (Parts.isError(reply)) {
                // Clients get the same error for this key. The tree's next use asks again.
                LOG.debug("a checkpoint has failed: {}", new String(reply, StandardCharsets.UTF_8).strip());
                turns.schedule(() -> end(tree), FAILED_REST_MILLIS);
            } else if (reply[1] != '1') {
                end(tree);
            } else if (running.getOrDefault(tree.name(), tree).isLate()) {
                // During a rest, clients can add more to the chain than the largest step writes.
                step(tree);
            } else {
                turns.schedule(() -> step(tree), REST_MILLIS);
            }
        });
    }

    private void end(Wanted tree) {
        if (running.remove(tree.name()) instanceof Wanted latest && latest.markHlc() != tree.markHlc()) {
            // A busy tree is due again before its last step is answered. It queues behind the other trees.
            wanted.add(latest);
        }
        beginMore();
    }
}
