package io.ringtail.bench.mixes;

import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.BlockingClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench large}: how long single commands on large collections take, and how long a client of another
 * key waits meanwhile. Each case gets a new server, which has run it once on a tenth of the elements. Confined to the
 * main thread, beside which one thread is the other client.
 */
@Command(name = "large", description = "Measures commands on large collections, and the waits of another client.")
public final class LargeCommand extends Subcommand {
    private static final int TIMEOUT_MILLIS = 3_600_000;
    private static final int FILLED_AT_ONCE = 1000;
    private static final long OTHER_PAUSE_NANOS = 500_000;
    private static final Mix NO_MIX = new Mix("large", 1, 1, Mix.Conditions.USUAL, List.of(), List.of());

    /** How a collection is filled: the command, and the words of an element. */
    private enum Filling {
        SET("SADD {a}from"),
        SORTED("ZADD {a}from"),
        LIST("RPUSH {a}from"),
        STRINGS("MSET");

        final String command;

        Filling(String command) {
            this.command = command;
        }

        List<String> wordsOf(int index) {
            String name = "member:" + index;
            return switch (this) {
                case SET, LIST -> List.of(name);
                case SORTED -> List.of(Integer.toString(index), name);
                case STRINGS -> List.of("{" + index / FILLED_AT_ONCE + "}" + name, "v");
            };
        }
    }

    /**
     * @param command by the number of elements
     * @param check counts the result. It waits until the result can be read, and is measured with the command
     * @param expected what it has to answer, by the number of elements
     */
    private record Case(
            String name, Filling filling, IntFunction<String> command, String check, IntFunction<Integer> expected) {}

    private record Result(double replyMillis, double readableMillis, double longestWaitMillis) {}

    private static final List<Case> CASES = List.of(
            new Case("zunionstore", Filling.SORTED, _ -> "ZUNIONSTORE to 1 {a}from", "ZCARD to", all -> all),
            new Case("sunionstore", Filling.SET, _ -> "SUNIONSTORE to {a}from", "SCARD to", all -> all),
            new Case("rename-set", Filling.SET, _ -> "RENAME {a}from {a}to", "SCARD {a}to", all -> all),
            new Case("rename-set-far", Filling.SET, _ -> "RENAME {a}from to", "SCARD to", all -> all),
            new Case("rename-zset", Filling.SORTED, _ -> "RENAME {a}from {a}to", "ZCARD {a}to", all -> all),
            new Case(
                    "zremrange",
                    Filling.SORTED,
                    all -> "ZREMRANGEBYSCORE {a}from 0 (" + all / 2,
                    "ZCARD {a}from",
                    all -> all - all / 2),
            new Case("ltrim", Filling.LIST, _ -> "LTRIM {a}from 0 9", "LLEN {a}from", _ -> 10),
            new Case("dbsize-again", Filling.STRINGS, _ -> "DBSIZE", "EXISTS other", _ -> 1));

    @Mixin
    private Lineup lineup = new Lineup();

    @Option(names = "--elements", paramLabel = "COUNT", description = "of each collection; keys for DBSIZE")
    private int elements = 1_000_000;

    @Option(names = "--only", paramLabel = "CASE", split = ",", description = "a list (default: all cases)")
    private @Nullable List<String> only;

    @Override
    protected int run() throws IOException {
        requireWithin("--elements", elements, 100, 1_000_000_000);
        List<String> names = CASES.stream().map(Case::name).toList();
        if (only != null && !names.containsAll(only)) {
            throw new IllegalArgumentException("--only " + only + ": the cases are " + names);
        }
        List<Contestant> contestants = lineup.contestants(-1);
        TextTable table = new TextTable().row("case", "system", "reply, ms", "readable, ms", "others wait, ms");
        for (Case each : CASES) {
            for (Contestant contestant :
                    only == null || only.contains(each.name) ? contestants : List.<Contestant>of()) {
                try (SystemUnderTest system = contestant.starter().start(NO_MIX)) {
                    Result ignored = measure(system, each, elements / 10);
                    Result result = measure(system, each, elements);
                    table.row(
                            each.name,
                            contestant.name(),
                            result.replyMillis,
                            result.readableMillis,
                            result.longestWaitMillis);
                }
            }
        }
        say(elements + " elements, " + lineup.nodes() + " node(s), not pinned to cores.");
        say(table);
        return 0;
    }

    private static Result measure(SystemUnderTest system, Case measured, int count) throws IOException {
        int[] ports = system.ports();
        try (BlockingClient client = new BlockingClient(ports[0], TIMEOUT_MILLIS);
                BlockingClient other = new BlockingClient(ports[ports.length - 1], TIMEOUT_MILLIS)) {
            ask(client, "FLUSHALL");
            ask(other, "SET other v");
            fill(client, measured.filling, count);
            if (measured.filling == Filling.STRINGS) {
                ask(client, "DBSIZE");
                for (int i = 0; i < FILLED_AT_ONCE; i++) {
                    ask(client, "SET {" + i + "}new v");
                }
            }
            system.awaitCompiled();
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Long> longestWait = DriverThreads.start(() -> longestWaitNanos(other, isOver));
            try {
                long startNanos = System.nanoTime();
                ask(client, measured.command.apply(count));
                long replyNanos = System.nanoTime();
                String found = ask(client, measured.check);
                long readableNanos = System.nanoTime();
                isOver.set(true);
                if (!found.equals(measured.expected.apply(count).toString())) {
                    throw new IOException(measured.check + " answers " + found + " after " + measured.name);
                }
                return new Result(
                        (replyNanos - startNanos) / 1e6, (readableNanos - startNanos) / 1e6, longestWait.join() / 1e6);
            } catch (CompletionException e) {
                throw new IOException("the other client has failed during " + measured.name, e.getCause());
            } finally {
                isOver.set(true);
            }
        }
    }

    private static void fill(BlockingClient client, Filling filling, int count) throws IOException {
        for (int from = 0; from < count; from += FILLED_AT_ONCE) {
            List<String> words = new ArrayList<>(List.of(filling.command.split(" ", -1)));
            for (int i = from; i < Math.min(count, from + FILLED_AT_ONCE); i++) {
                words.addAll(filling.wordsOf(i));
            }
            client.text(words.toArray(String[]::new));
        }
    }

    private static long longestWaitNanos(BlockingClient client, AtomicBoolean isOver) throws IOException {
        long longest = 0;
        for (int turn = 0; turn < 2 || !isOver.get(); turn++) {
            long startNanos = System.nanoTime();
            ask(client, turn % 2 == 0 ? "SET other v" : "GET other");
            longest = Math.max(longest, System.nanoTime() - startNanos);
            LockSupport.parkNanos(OTHER_PAUSE_NANOS);
        }
        return longest;
    }

    /** @throws IOException if the reply is an error */
    private static String ask(BlockingClient client, String line) throws IOException {
        return client.text(line.split(" ", -1));
    }
}
