package io.ringtail.simulation;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write beyond a quota, and the checker {@code QuotaHolds}. A refused write changes nothing. After the
 * faults, each node refuses writes while the keyspace is a little too large, and takes them once it is a little smaller
 * than its quota. Confined to the world's thread.
 */
final class QuotaClients implements StrictWorkload {

    private static final String PREFIX = "q:";
    private static final String VALUE = "x".repeat(1_000);
    private static final int FITTING_COUNT = 40;
    private static final int MARGIN_COUNT = 5;

    /** Longer than a healed cluster needs to measure. */
    private static final int MEASURING_MILLIS = 2_000;

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Connections connections;
    private final Pacing pacing;
    private final List<Integer> refused = new ArrayList<>(List.of(-1));
    private int nextNumber;

    /** What is wrong if the run ends now. */
    private @Nullable String fault = "a refused write has changed its key";

    QuotaClients(SimulatedWorld world, SimulatedCluster cluster, Connections connections, Pacing pacing) {
        this.world = world;
        this.cluster = cluster;
        this.connections = connections;
        this.pacing = pacing;
    }

    static List<Keyspace> withQuota(List<Keyspace> others) {
        Keyspace limited = new Keyspace(
                PREFIX, others.getFirst().replication(), ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        return Stream.concat(others.stream(), Stream.of(limited.withQuota((long) FITTING_COUNT * VALUE.length())))
                .toList();
    }

    @Override
    public void addClient() {
        pacing.repeat(500, pacing::nanosToBeat, (connection, over) -> {
            int number = nextNumber++;
            connection.sendLast(
                    List.of(new Command("SET " + PREFIX + number + " " + VALUE, result -> {
                        if (result.text().equals(Result.OVER_QUOTA)) {
                            refused.add(number);
                        }
                    })),
                    over);
        });
    }

    private static String words(IntStream numbers, String suffix) {
        return numbers.mapToObj(number -> " " + PREFIX + number + suffix).collect(Collectors.joining());
    }

    @Override
    public void stop() {
        connections.whenIdle(() ->
                until("EXISTS" + words(refused.stream().mapToInt(each -> each), ""), "0", this::fill));
    }

    private void fill() {
        fault = "an emptied keyspace takes no writes";
        String filling = "MSET" + words(IntStream.range(0, FITTING_COUNT + MARGIN_COUNT), " " + VALUE);
        pacing.insist(
                () -> new Command(
                        "DEL" + words(IntStream.rangeClosed(0, nextNumber + FITTING_COUNT + MARGIN_COUNT), "") + ";"
                                + filling,
                        _ -> {}),
                result -> world.afterMillis(
                        MEASURING_MILLIS,
                        result.text().equals("OK") ? () -> probe(0, Result.OVER_QUOTA, this::shrink) : this::fill));
    }

    private void shrink() {
        until("DEL" + words(IntStream.range(0, 2 * MARGIN_COUNT), ""), "0", () -> probe(0, "OK", () -> fault = null));
    }

    private void until(String command, String expected, Runnable then) {
        pacing.insist(
                () -> new Command(command, _ -> {}),
                result -> world.after(0, result.text().equals(expected) ? then : () -> until(command, expected, then)));
    }

    /** Asks node after node, each until it gives the reply. */
    private void probe(int index, String expected, Runnable then) {
        fault = "n" + index + " never answers a write with " + expected;
        if (index == cluster.size()) {
            then.run();
        } else if (!cluster.isGone(index) && connections.open(index) instanceof Connections.Connection connection) {
            connection.sendLast(
                    List.of(new Command(
                            "SET " + PREFIX + " 1",
                            result -> world.afterMillis(
                                    100,
                                    () -> probe(result.text().equals(expected) ? index + 1 : index, expected, then)))),
                    () -> {});
        } else {
            probe(index + 1, expected, then);
        }
    }

    @Override
    public boolean isDone() {
        return fault == null;
    }

    @Override
    public List<Violation> check() {
        return fault == null ? List.of() : List.of(new Violation("QuotaHolds", PREFIX, fault, List.of()));
    }
}
