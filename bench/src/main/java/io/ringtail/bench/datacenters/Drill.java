package io.ringtail.bench.datacenters;

import static io.ringtail.bench.datacenters.DistantNodes.HOME;
import static io.ringtail.bench.datacenters.DistantNodes.OTHER;

import io.ringtail.bench.TextTable;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.LocalCluster;
import io.ringtail.server.local.Polling;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Takes the leaders' home away under checked load. Confined to the main thread. */
final class Drill {
    private static final int VALUE_SIZE = 1_000;
    private static final int KEYS_PER_MEGABYTE = 1_000;
    private static final int WRITES_BEFORE = 300;
    private static final int FENCING_MILLIS_MAX = 60_000;

    private final DistantNodes nodes;
    private final LocalCluster cluster;
    private final TextTable table;

    /** Of one copy of the keys and values that this drill has written. */
    private long dataBytes;

    Drill(DistantNodes nodes, TextTable table) {
        this.nodes = nodes;
        this.table = table;
        cluster = nodes.cluster();
    }

    static TextTable table() {
        return new TextTable()
                .row("the home", "seconds until served", "writes", "lost", "fenced", "refill, bytes per byte");
    }

    void fill(int megabytes) throws IOException {
        for (int megabyte = 0; megabyte < megabytes; megabyte++) {
            String prefix = "data:" + megabyte + ":";
            List<String> keys = IntStream.range(0, KEYS_PER_MEGABYTE)
                    .mapToObj(i -> prefix + i)
                    .toList();
            nodes.write(keys, VALUE_SIZE);
            dataBytes +=
                    keys.stream().mapToLong(key -> key.length() + VALUE_SIZE).sum();
        }
    }

    /** Loses one of two data centers, and adds it anew. Returns whether it was fenced and no write was lost. */
    boolean loseOneOfTwo(boolean isCut) throws IOException {
        String name = isCut ? "of two, cut off" : "of two, killed";
        nodes.bringLeadersHome();
        CheckedWriters writers = new CheckedWriters(cluster.ports().values(), name);
        double seconds;
        boolean isFenced;
        try (writers) {
            takeHomeAway(writers, isCut);
            DistantNodes.await("the survivors to miss " + HOME, this::mayLose);
            long beganNanos = System.nanoTime();
            nodes.call("RT.DATACENTER", "LOSE", HOME);
            seconds = secondsUntilServed(beganNanos);
            cluster.heal();
            isFenced = !isCut || Polling.await(FENCING_MILLIS_MAX, this::isFenced);
        }
        dataBytes += writers.bytes();
        Set<String> lost = writers.missingAt(nodes.ports(OTHER).getLast());
        double crossedBytes = addAnew();
        lost.addAll(writers.missingAt(nodes.ports(HOME).getFirst()));
        table.row(
                name,
                seconds,
                writers.acknowledgedCount(),
                lost.size(),
                !isCut ? "-" : isFenced ? "yes" : "NO",
                crossedBytes / dataBytes);
        return lost.isEmpty() && isFenced;
    }

    /** Kills one of three data centers, and sends no command. Returns whether no write was lost. */
    boolean killOneOfThree() throws IOException {
        String name = "of three, killed";
        nodes.bringLeadersHome();
        CheckedWriters writers = new CheckedWriters(cluster.ports().values(), name);
        double seconds;
        try (writers) {
            seconds = secondsUntilServed(takeHomeAway(writers, false));
        }
        Set<String> lost = writers.missingAt(nodes.ports(OTHER).getLast());
        table.row(name, seconds, writers.acknowledgedCount(), lost.size(), "-", "-");
        return lost.isEmpty();
    }

    /** Returns the nano time at which the fault began. */
    private long takeHomeAway(CheckedWriters writers, boolean isCut) throws IOException {
        DistantNodes.await("the load", () -> writers.acknowledgedCount() >= WRITES_BEFORE);
        long beganNanos = System.nanoTime();
        if (isCut) {
            cluster.isolate(cluster.numbers(HOME));
        } else {
            for (int number : cluster.numbers(HOME)) {
                cluster.kill(number);
            }
        }
        return beganNanos;
    }

    private double secondsUntilServed(long beganNanos) throws IOException {
        nodes.writeToAllPartitions();
        return (System.nanoTime() - beganNanos) / 1e9;
    }

    private boolean mayLose() throws IOException {
        Reply reply = DistantNodes.ask(nodes.ports(OTHER).getFirst(), "RT.DATACENTER", "LOSE", HOME, "DRYRUN");
        return reply instanceof Reply.Array lines
                && !Replies.text(lines.elements().getLast()).startsWith("Refused");
    }

    private boolean isFenced() throws IOException {
        for (int port : nodes.ports(HOME)) {
            if (!(DistantNodes.ask(port, "GET", "any") instanceof Reply.Failure failure
                    && failure.text().startsWith("CLUSTERDOWN"))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the bytes that cross while the new nodes are filled. */
    private double addAnew() throws IOException {
        cluster.settle();
        cluster.renew(cluster.numbers(HOME));
        cluster.settle();
        double beforeBytes = nodes.crossedBytes();
        nodes.call("RT.DATACENTER", "ADD", HOME);
        cluster.settle();
        return nodes.crossedBytes() - beforeBytes;
    }
}
