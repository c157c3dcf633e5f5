package io.ringtail.simulation.old;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.SimulatedNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Clients that work without a pause and forgive no error. They count their increments, so a command that is lost or
 * runs twice shows too. Confined to the world's thread.
 */
final class StrictClients {
    private static final String CHECKER = "PlannedChangesFailNothing";
    private static final int PER_NODE = 2;
    private static final int TAGS = 48;
    private static final long THINK_NANOS_MAX = 8_000_000;

    private final class Client {
        final Entrance entrance;
        boolean isDismissed;
        int awaitedReplies;

        Client(Entrance entrance) {
            this.entrance = entrance;
        }

        void send() {
            List<String> commands = draw();
            List<List<String>> requests =
                    commands.stream().map(Requester::words).toList();
            awaitedReplies = commands.size();
            entrance.loop()
                    .arrive(
                            random.nextLong(THINK_NANOS_MAX),
                            () -> entrance.pipeline(
                                    ConsistencyLevel.QUORUM, requests, reply -> replied(commands, reply)));
        }

        private void replied(List<String> commands, Reply reply) {
            commandCount++;
            Requester.errors(reply).forEach(error -> {
                journal.note(commands + " at " + entrance.loop() + " gets " + error);
                errors.add(error);
            });
            if (--awaitedReplies == 0 && !isDismissed) {
                send();
            }
        }
    }

    private final AgingCluster cluster;
    private final Journal journal;
    private final RandomGenerator random;
    private final Map<Integer, List<Client>> byNode = new HashMap<>();
    private final Map<String, Long> increments = new TreeMap<>();
    private final List<String> errors = new ArrayList<>();
    private int commandCount;

    StrictClients(AgingCluster cluster, Journal journal, RandomGenerator random) {
        this.cluster = cluster;
        this.journal = journal;
        this.random = random;
    }

    int commandCount() {
        return commandCount;
    }

    void connect(int node) {
        List<Client> clients = IntStream.range(0, PER_NODE)
                .mapToObj(connection -> new Client(cluster.node(node).entrance(connection)))
                .toList();
        byNode.put(node, clients);
        clients.forEach(Client::send);
    }

    /** Waits until the clients of a node have their last replies. */
    void dismiss(int node) {
        List<Client> clients = Objects.requireNonNull(byNode.remove(node));
        clients.forEach(client -> client.isDismissed = true);
        cluster.await("clients are answered", () -> clients.stream().allMatch(client -> client.awaitedReplies == 0));
    }

    private List<String> draw() {
        String tag = drawTag();
        String other = drawTag();
        return switch (random.nextInt(12)) {
            case 0 -> List.of(increment(tag));
            case 1 -> List.of("SET " + tag + "string 1", "GET " + other + "string");
            case 2 -> List.of("MSET " + tag + "string 2 " + other + "string 2", "MGET " + tag + "n " + other + "n");
            case 3 -> List.of("RPUSH " + tag + "list job", "LMOVE " + tag + "list " + other + "list LEFT RIGHT");
            case 4 -> List.of("MULTI", increment(tag), "SADD " + tag + "set " + random.nextInt(8), "EXEC");
            case 5 -> List.of("MULTI", increment(tag), "LPOP " + tag + "list", "EXEC");
            case 6 -> List.of("SUNIONSTORE " + tag + "union " + tag + "set " + other + "set", "SCARD " + tag + "union");
            case 7 -> List.of("EVAL return(redis.call('INCR',KEYS[1])) 1 " + count(tag));
            case 8 -> List.of("XADD " + tag + "stream MAXLEN 9 * field 1", "BLPOP " + other + "list 0.005");
            default -> List.of("MULTI", increment(tag), increment(other), "EXEC");
        };
    }

    private String drawTag() {
        return "{" + random.nextInt(TAGS) + "}";
    }

    private String increment(String tag) {
        return "INCR " + count(tag);
    }

    /** Notes one more increment, and returns its key. */
    private String count(String tag) {
        increments.merge(tag + "n", 1L, Long::sum);
        return tag + "n";
    }

    void checkNoneFailed() {
        if (!errors.isEmpty()) {
            throw new BrokenPromise(CHECKER, "the clients", errors.getFirst());
        }
    }

    /** Dismisses all clients, and reads their counters. */
    void finish(Requester requester) {
        cluster.indexes().forEach(this::dismiss);
        checkNoneFailed();
        SimulatedNode node = cluster.running().getFirst();
        increments.forEach((key, count) -> {
            String read = Probe.text(requester.ask(node, List.of("GET " + key)).getFirst());
            if (!read.equals(count.toString())) {
                throw new BrokenPromise(CHECKER, key, "is " + read + " after " + count + " increments");
            }
        });
    }
}
