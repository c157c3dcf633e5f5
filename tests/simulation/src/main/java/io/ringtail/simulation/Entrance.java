package io.ringtail.simulation;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.check.Version;
import io.ringtail.simulation.world.SimulatedLoop;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where clients' connections to a node end: one of its loops. Requests are made in turns of {@link #loop}; each is
 * answered exactly once, now or in a later turn, unless the node crashes.
 */
public interface Entrance {
    SimulatedLoop loop();

    /**
     * To be called before a write is sent. When the write is answered, the result tells its version: null if it was
     * written elsewhere, or with another version in the end.
     */
    Supplier<@Nullable Version> versionOfNextWrite();

    /** Sends requests in one piece. {@code each} is given every reply as it comes. */
    void pipeline(ConsistencyLevel level, List<List<String>> requests, Consumer<Reply> each);

    /** The same, but {@code last} is given only the reply to the last request. */
    default void ask(ConsistencyLevel level, List<List<String>> requests, Consumer<Reply> last) {
        AtomicInteger awaited = new AtomicInteger(requests.size());
        pipeline(level, requests, reply -> {
            if (awaited.decrementAndGet() == 0) {
                last.accept(reply);
            }
        });
    }
}
