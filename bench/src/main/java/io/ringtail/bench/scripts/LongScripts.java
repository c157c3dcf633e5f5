package io.ringtail.bench.scripts;

import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.mixes.CommandRows;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** What another client notices while the worst scripts run. Confined to the main thread. */
record LongScripts(ServerUnderTest server, double seconds) {
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final long INTERVAL_NANOS = 1_000_000;
    private static final int FILLED_AT_ONCE = 1000;
    private static final int SHOWN_CHARS = 44;

    private record Row(String title, String script) {}

    private static final List<Row> ROWS = List.of(
            new Row("a short script", "return 1"),
            new Row("two million steps", "local n = 0 for i = 1, 2000000 do n = n + i end return n"),
            new Row("endless", "redis.call('incr', 'x') while true do redis.call('get', 'x') end"),
            new Row("a gigabyte at once", "return #string.rep('x', 2^30)"),
            new Row("a gigabyte in MiB", "local t = {} for i = 1, 1024 do t[i] = string.rep('x', 2^20) .. i end"),
            new Row("a gigabyte of tables", "local t = {} for i = 1, 2^24 do t[i] = {i} end"),
            new Row("recursion", "local function f() return 1 + f() end return f()"),
            new Row("KEYS *", "return #redis.call('keys', '*')"),
            new Row("KEYS without a match", "return #redis.call('keys', '*none')"));

    TextTable measure(int keys) throws IOException {
        TextTable table = new TextTable().row("beside", "p99, ms", "paced p99", "max", "script's first reply");
        try (BlockingClient other = new BlockingClient(server.port(), TIMEOUT_MILLIS)) {
            CommandRows.repeat(server.port(), "SET key:{index} v", 0, keys, FILLED_AT_ONCE);
            other.text("SAVE");
            // For the server's compiler.
            measure(ROWS.getFirst(), other, new TextTable());
            for (Row row : ROWS) {
                measure(row, other, table);
            }
        }
        return table;
    }

    /** A paced time counts from when the request was due, so a stall counts for each request that it has delayed. */
    private void measure(Row row, BlockingClient other, TextTable table) throws IOException {
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<String> firstReply = DriverThreads.start(() -> repeat(row.script, isOver));
        long[] nanos = new long[Math.max(1, (int) (seconds * 1e9 / INTERVAL_NANOS))];
        long[] paced = new long[nanos.length];
        long dueNanos = System.nanoTime();
        try {
            for (int i = 0; i < nanos.length; i++, dueNanos += INTERVAL_NANOS) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                long startNanos = System.nanoTime();
                String ignored = i % 2 == 0 ? other.text("SET", "other", "v") : other.text("GET", "other");
                nanos[i] = System.nanoTime() - startNanos;
                paced[i] = System.nanoTime() - dueNanos;
            }
        } finally {
            isOver.set(true);
        }
        while (!firstReply.isDone()) {
            Reply ignored = server.request("SCRIPT", "KILL");
        }
        table.row(row.title, millis(nanos, 0.99), millis(paced, 0.99), millis(nanos, 1), firstReply.join());
    }

    private String repeat(String script, AtomicBoolean isOver) throws IOException {
        try (BlockingClient client = new BlockingClient(server.port(), TIMEOUT_MILLIS)) {
            String first = client.call("EVAL", script, "0") instanceof Reply.Failure error ? error.text() : "a result";
            while (!isOver.get()) {
                Reply ignored = client.call("EVAL", script, "0");
            }
            return first.substring(0, Math.min(first.length(), SHOWN_CHARS));
        }
    }

    private static String millis(long[] nanos, double quantile) {
        Arrays.sort(nanos);
        return TextTable.number(nanos[(int) (quantile * (nanos.length - 1))] / 1e6);
    }
}
