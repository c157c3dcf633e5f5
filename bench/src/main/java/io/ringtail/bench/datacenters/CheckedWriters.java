package io.ringtail.bench.datacenters;

import io.ringtail.bench.DriverThreads;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Two clients at each node, one at {@code QUORUM} and one at {@code EACH_QUORUM}. They write new keys, and remember
 * the acknowledged ones. Each has a thread; the methods are for the main thread.
 */
final class CheckedWriters implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int BATCH_KEYS = 500;

    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Long>> writers = new ArrayList<>();
    private volatile boolean isStopped;

    CheckedWriters(Collection<Integer> ports, String prefix) {
        for (int port : ports) {
            for (String level : List.of("QUORUM", "EACH_QUORUM")) {
                writers.add(DriverThreads.start(() -> write(port, level, prefix + ":" + port + ":" + level + ":")));
            }
        }
    }

    /** Returns how many writes it has tried. */
    private long write(int port, String level, String prefix) throws IOException {
        long count = 0;
        try (RemoteServer node = DistantNodes.connect(port)) {
            node.call("RT.CONSISTENCY", "WRITE", level);
            try {
                while (!isStopped) {
                    String key = prefix + count++;
                    if (!(node.ask("SET", key, key) instanceof Reply.Failure)) {
                        acknowledged.add(key);
                    }
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (IOException e) {
                // The drill has killed the node.
            }
        }
        return count;
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    /** Of the acknowledged keys and their values. */
    long bytes() {
        return acknowledged.stream().mapToLong(key -> 2L * key.length()).sum();
    }

    /** The acknowledged keys that a node does not return with their values. */
    Set<String> missingAt(int port) throws IOException {
        Set<String> missing = new HashSet<>();
        try (RemoteServer node = DistantNodes.connect(port)) {
            for (List<String> keys : acknowledged.stream()
                    .gather(Gatherers.windowFixed(BATCH_KEYS))
                    .toList()) {
                List<Reply> values = Replies.list(node.call(
                        Stream.concat(Stream.of("MGET"), keys.stream()).toArray()));
                for (int i = 0; i < keys.size(); i++) {
                    if (!(values.get(i) instanceof Reply.Bulk value
                            && value.text().equals(keys.get(i)))) {
                        missing.add(keys.get(i));
                    }
                }
            }
        }
        return missing;
    }

    @Override
    public void close() throws IOException {
        isStopped = true;
        for (CompletableFuture<Long> writer : writers) {
            DriverThreads.result(writer);
        }
    }
}
