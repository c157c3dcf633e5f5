package io.ringtail.bench.mixes;

import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** What a hundred changes a second of large keys cost a follower, and how small keys lag. Confined to one thread. */
final class FollowLarge {

    private static final int RATE = 100;
    private static final int BATCH = 500;
    private static final int TIMEOUT_MILLIS = 120_000;

    /** In the forms, k is the key and # a number. The changes take turns. */
    private record Load(String name, int keys, String filling, List<String> changes) {}

    private static final List<Load> LOADS = List.of(
            new Load("sorted-set", 1, "ZADD k # member:#", List.of("ZINCRBY k 1 member:#")),
            new Load("100-sorted-sets", 100, "ZADD k # member:#", List.of("ZINCRBY k 1 member:#")),
            new Load("hash", 1, "HSET k field:# #", List.of("HINCRBY k field:# 1")),
            new Load("list", 1, "RPUSH k job:#", List.of("LPUSH k job:#", "RPOP k")),
            new Load(
                    "stream",
                    1,
                    "XADD k * job #",
                    List.of("XADD k * job #", "XREADGROUP GROUP g c COUNT 1 STREAMS k >")));

    private FollowLarge() {}

    static void run(
            SystemUnderTest source, ServerUnderTest follower, int elements, double seconds, Consumer<TextTable> out)
            throws IOException {
        TextTable table = new TextTable()
                .row(source.name(), "changes/s", "bytes/change", "small p50 ms", "p99 ms", "switch-over ms");
        try (BlockingClient client = new BlockingClient(source.ports()[0], TIMEOUT_MILLIS)) {
            for (Load load : LOADS) {
                fill(client, load, elements / load.keys);
            }
            var _ = client.text("XGROUP", "CREATE", "stream0", "g", "0");
            FollowLag lag = new FollowLag(source, follower);
            for (Load load : LOADS) {
                // First without small keys, whose bytes would count too.
                double offset = Info.of(follower).number("slave_repl_offset");
                var _ = change(client, load, elements, seconds);
                var _ = switchOverMillis(client, follower);
                double bytes = (Info.of(follower).number("slave_repl_offset") - offset) / (RATE * seconds);
                FollowLag.Round round = lag.measure(DriverThreads.start(() -> change(client, load, elements, seconds)));
                table.row(
                        load.name,
                        round.writtenPerSecond(),
                        bytes,
                        round.p50Millis(),
                        round.p99Millis(),
                        switchOverMillis(client, follower));
            }
            var _ = client.text("FLUSHALL");
        }
        out.accept(table);
    }

    private static void fill(BlockingClient client, Load load, int count) throws IOException {
        String arguments = ("'" + load.filling.replace(" ", "','") + "'")
                .replace("'k'", "KEYS[1]")
                .replace("#'", "'..i");
        String script = "for i = ARGV[1], ARGV[2] - 1 do redis.call(" + arguments + ") end return 0";
        for (int key = 0; key < load.keys; key++) {
            for (int from = 0; from < count; from += BATCH) {
                var _ = Replies.number(client.call(
                        "EVAL", script, "1", load.name + key, "" + from, "" + Math.min(count, from + BATCH)));
            }
        }
    }

    /** Returns the changes a second. */
    private static double change(BlockingClient client, Load load, int elements, double seconds) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        long startNanos = System.nanoTime();
        for (int i = 0; i < RATE * seconds; i++) {
            LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(i) / RATE - System.nanoTime());
            String command = load.changes
                    .get(i % load.changes.size())
                    .replace(" k", " " + load.name + random.nextInt(load.keys))
                    .replace("#", "" + random.nextInt(elements / load.keys));
            if (client.call(command.split(" ", -1)) instanceof Reply.Failure(String text)) {
                throw new IOException(text);
            }
        }
        return RATE * seconds * 1e9 / (System.nanoTime() - startNanos);
    }

    private static double switchOverMillis(BlockingClient client, ServerUnderTest follower) throws IOException {
        long startNanos = System.nanoTime();
        var _ = Replies.text(
                client.call("RT.SWITCHOVER", "127.0.0.1:" + follower.port(), "TIMEOUT", "" + TIMEOUT_MILLIS));
        var _ = Replies.text(client.call("RT.SWITCHOVER", "ABORT"));
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
