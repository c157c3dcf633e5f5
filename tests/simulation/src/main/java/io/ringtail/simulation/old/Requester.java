package io.ringtail.simulation.old;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Sends a pipeline to a node, and lets the world run until its replies have come. Confined to the world's thread. */
final class Requester {
    /** One for each event loop of a node. */
    private static final int CONNECTIONS = 2;

    private static final long BESIDE_PAUSE_NANOS = 4_000_000;
    private static final long STEP_NANOS = 200_000;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final Set<String> OF_TROUBLE =
            Set.of("TIMEOUT", "NOREPLICAS", "CLUSTERDOWN", "TRYAGAIN", "EXECABORT");

    private final SimulatedWorld world;
    private int pipelineCount;
    private int commandCount;

    Requester(SimulatedWorld world) {
        this.world = world;
    }

    int commandCount() {
        return commandCount;
    }

    /** @param commands with blanks between their words */
    List<Reply> ask(SimulatedNode node, List<String> commands) {
        return ask(node, ConsistencyLevel.QUORUM, commands);
    }

    List<Reply> ask(SimulatedNode node, ConsistencyLevel level, List<String> commands) {
        List<Reply> replies = new ArrayList<>();
        List<List<String>> requests = commands.stream().map(Requester::words).toList();
        Entrance entrance = node.entrance(pipelineCount++ % CONNECTIONS);
        entrance.loop().arrive(0, () -> entrance.pipeline(level, requests, replies::add));
        commandCount += commands.size();
        for (long until = world.nowNanos() + PATIENCE_NANOS; replies.size() < commands.size(); ) {
            if (world.nowNanos() > until) {
                throw new BrokenPromise("HealedClusterServes", commands.get(replies.size()), "no reply from " + node);
            }
            world.runUntil(world.nowNanos() + STEP_NANOS);
        }
        return replies;
    }

    /** Has another client write a key outside the model, so that the hybrid clock goes on during a long script. */
    void writeBeside(SimulatedNode node, BooleanSupplier goesOn) {
        if (goesOn.getAsBoolean()) {
            Entrance entrance = node.entrance(CONNECTIONS);
            entrance.loop()
                    .arrive(
                            BESIDE_PAUSE_NANOS,
                            () -> entrance.pipeline(
                                    ConsistencyLevel.QUORUM,
                                    List.of(words("SET beside 1")),
                                    _ -> writeBeside(node, goesOn)));
        }
    }

    static List<String> words(String command) {
        return List.of(command.strip().split(" ", -1));
    }

    /** The errors in a reply, also those of a transaction's commands. */
    static Stream<String> errors(Reply reply) {
        return switch (reply) {
            case Reply.Failure failure -> Stream.of(failure.text());
            case Reply.Array array -> array.elements().stream().flatMap(Requester::errors);
            default -> Stream.empty();
        };
    }

    /** Whether a client has to expect an error while nodes or leaders change. */
    static boolean isOfTrouble(String error) {
        return OF_TROUBLE.contains(error.split(" ", 2)[0]);
    }
}
