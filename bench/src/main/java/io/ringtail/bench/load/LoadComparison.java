package io.ringtail.bench.load;

import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Gives Ringtail and a peer the same loads, in turns, and prints what each did.
 *
 * <p>A round starts each server anew and fills it; then, row by row, each server in turn is warmed up with the row's
 * load until its compilers rest. Then they take turns of a quarter of a second, while the others are stopped (SIGSTOP),
 * because the speed of a virtual machine changes from second to second. Once the compilers rest again all turns
 * count, also those with a flush. Each round has its own luck with compilers and memory. Confined to one thread,
 * which is the driver's.
 */
public final class LoadComparison {
    private static final int FILL_PIPELINE = 64;
    private static final int WARM_UP_PIPELINE = 16;
    private static final double FILL_LIMIT_SECONDS = 600;
    private static final double TURN_SECONDS = 0.25;
    /** A server is warm when it compiles for less than this part of the time. */
    private static final double COMPILING_MAX = 0.08;

    private static final int WARM_UPS_MAX = 12;
    private static final int REHEARSALS_MAX = 5;

    /**
     * What is asked. Immutable.
     *
     * @param rounds how often
     * @param warmupSeconds under load before each measurement
     * @param seconds of each measurement
     * @param requests of each measurement at most
     * @param rows to measure
     */
    public record Plan(
            int rounds,
            double warmupSeconds,
            double seconds,
            long requests,
            int clients,
            int keys,
            int valueBytes,
            List<LoadRow> rows) {
        /** @throws IllegalArgumentException when something is out of bounds, before anything is started */
        public Plan {
            if (rounds < 1 || rounds > 1000) {
                throw new IllegalArgumentException(rounds + " rounds, must be 1 to 1000");
            }
            for (LoadRow row : rows) {
                load(row, clients, keys, valueBytes, requests, seconds);
            }
        }

        /** The rows of these depths of pipeline which {@code only} names; all when it is empty. */
        public static List<LoadRow> rows(List<Integer> pipelines, List<String> only) {
            return LoadRow.chosen(LoadRow.all(pipelines), only);
        }

        public static List<LoadRow> rowsOfCluster(List<Integer> pipelines, List<String> only) {
            return LoadRow.chosen(LoadRow.ofCluster(pipelines), only);
        }

        private Load load(LoadRow row) {
            Load load = load(row, clients, keys, valueBytes, requests, seconds);
            return row.command().counts() ? load.on("num:") : load;
        }

        private static Load load(LoadRow row, int clients, int keys, int valueBytes, long requests, double seconds) {
            return new Load(
                    row.command(), Load.KeyOrder.RANDOM, clients, row.pipeline(), keys, valueBytes, requests, seconds);
        }
    }

    private final Plan plan;
    private final Driver driver;
    private final PrintWriter out;
    /** Of the systems, in the order of the table. */
    private final List<String> names = new ArrayList<>();
    private final Map<LoadRow, Map<String, List<LoadFigures>>> measured = new LinkedHashMap<>();

    public LoadComparison(Plan plan, Driver driver, PrintWriter out) {
        this.plan = plan;
        this.driver = driver;
        this.out = out;
    }

    /**
     * Runs all rounds with the systems that {@code starters} start, and prints the table; the first is the one that is
     * set in ratio to the others.
     */
    public void run(List<Callable<SystemUnderTest>> starters) throws IOException {
        for (int round = 1; round <= plan.rounds; round++) {
            try (Servers servers = new Servers()) {
                for (Callable<SystemUnderTest> starter : starters) {
                    SystemUnderTest server = servers.start(starter);
                    fill(server);
                    warmUp(server);
                    pauseIfMany(server, starters.size());
                }
                if (names.isEmpty()) {
                    servers.running.forEach(server -> names.add(server.name()));
                }
                round(round, servers.running);
            }
        }
        out.println();
        out.print(table(names, measured));
        out.flush();
    }

    private void fill(SystemUnderTest server) throws IOException {
        Load fill = new Load(
                Load.Command.SET,
                Load.KeyOrder.IN_TURN,
                1,
                FILL_PIPELINE,
                plan.keys,
                plan.valueBytes,
                plan.keys,
                FILL_LIMIT_SECONDS);
        LoadResult filled = drive(new LoadGenerator(), server, fill.awaiting(server.replicasAwaited()));
        if (filled.requests() != plan.keys) {
            throw new IOException(server.name() + " took " + filled.requests() + " of " + plan.keys + " keys in "
                    + FILL_LIMIT_SECONDS + " s");
        }
    }

    /** Many requests in little time: what every row uses is compiled before the slow rows get their turn. */
    private void warmUp(SystemUnderTest server) throws IOException {
        if (plan.warmupSeconds <= 0) {
            return;
        }
        for (Load.Command command : LoadRow.ON_STRINGS) {
            LoadRow row = new LoadRow("warm-up", command, WARM_UP_PIPELINE, "everysec");
            drive(new LoadGenerator(), server, plan.load(row).within(Long.MAX_VALUE, plan.warmupSeconds).awaiting(server.replicasAwaited()));
        }
    }

    private void round(int round, List<SystemUnderTest> servers) throws IOException {
        int turns = servers.size() == 1 ? 1 : (int) Math.min(Math.ceil(plan.seconds / TURN_SECONDS), plan.requests);
        for (LoadRow row : plan.rows) {
            Load load = plan.load(row).within(plan.requests / turns, plan.seconds / turns);
            for (SystemUnderTest server : servers) {
                resumeIfMany(server, servers.size());
                server.configure("appendfsync", row.fsync());
                warmUp(server, load.awaiting(server.replicasAwaited()));
                pauseIfMany(server, servers.size());
            }
            if (servers.size() > 1 && plan.warmupSeconds > 0) {
                rehearse(servers, load);
            }
            takeTurns(round % 2 == 1 ? servers : servers.reversed(), load, turns).forEach((name, figures) -> {
                measured.computeIfAbsent(row, unused -> new LinkedHashMap<>())
                        .computeIfAbsent(name, unused -> new ArrayList<>())
                        .add(figures);
                out.printf(Locale.ROOT, "round %d, %s, %s: %s%n", round, row.name(), name, oneLine(figures));
            });
            out.flush();
        }
    }

    private Map<String, LoadFigures> takeTurns(List<SystemUnderTest> servers, Load load, int turns) throws IOException {
        Map<String, LoadFigures> sums = new LinkedHashMap<>();
        for (int turn = 0; turn < turns; turn++) {
            for (SystemUnderTest server : turn % 2 == 0 ? servers : servers.reversed()) {
                resumeIfMany(server, servers.size());
                LoadFigures figures = measure(server, load.awaiting(server.replicasAwaited()));
                sums.merge(server.name(), figures, LoadFigures::then);
                pauseIfMany(server, servers.size());
            }
        }
        return sums;
    }

    /** Being stopped leads a server into branches that its compiled code lacks. So the first turns do not count. */
    private void rehearse(List<SystemUnderTest> servers, Load load) throws IOException {
        int turns = (int) Math.ceil(plan.warmupSeconds / TURN_SECONDS);
        for (int i = 0; i < REHEARSALS_MAX; i++) {
            double before = servers.stream().mapToDouble(SystemUnderTest::compilerSeconds).sum();
            Map<String, LoadFigures> ignored = takeTurns(servers, load, turns);
            for (SystemUnderTest server : servers) {
                server.resume();
                server.awaitCompiled();
                server.pause();
            }
            double compiled = servers.stream().mapToDouble(SystemUnderTest::compilerSeconds).sum() - before;
            if (compiled < COMPILING_MAX * plan.warmupSeconds) {
                return;
            }
        }
    }

    private void warmUp(SystemUnderTest server, Load load) throws IOException {
        for (int i = 0; i < WARM_UPS_MAX && plan.warmupSeconds > 0; i++) {
            double before = server.compilerSeconds();
            drive(driver, server, load.within(Long.MAX_VALUE, plan.warmupSeconds));
            server.awaitCompiled();
            if (server.compilerSeconds() - before < COMPILING_MAX * plan.warmupSeconds) {
                return;
            }
        }
    }

    private LoadFigures measure(SystemUnderTest server, Load load) throws IOException {
        double cpuBefore = server.cpuSeconds();
        LoadResult result = drive(driver, server, load);
        double cpuSeconds = server.cpuSeconds() - cpuBefore;
        if (result.missing() > 0) {
            throw new IOException(server.name() + " has lost keys: " + result.missing() + " of " + result.requests()
                    + " replies said there is none");
        }
        return new LoadFigures(result, cpuSeconds * 1e6 / result.requests(), server.residentMegabytes());
    }

    /** Puts a load on a system; when that fails, what its servers said last is in the error. */
    private static LoadResult drive(Driver driver, SystemUnderTest server, Load load) throws IOException {
        try {
            return driver.run(server.ports(), load);
        } catch (IOException e) {
            throw new IOException(server.name() + ": " + e.getMessage() + "; its servers' last words: " + server.lastOutput(), e);
        }
    }

    private static void pauseIfMany(SystemUnderTest server, int count) throws IOException {
        if (count > 1) {
            server.pause();
        }
    }

    private static void resumeIfMany(SystemUnderTest server, int count) throws IOException {
        if (count > 1) {
            server.resume();
        }
    }

    private static String oneLine(LoadFigures figures) {
        StringBuilder line = new StringBuilder();
        for (LoadFigures.Column column : LoadFigures.COLUMNS) {
            line.append(line.isEmpty() ? "" : "; ")
                    .append(column.name())
                    .append(' ')
                    .append(TextTable.number(column.figure().applyAsDouble(figures)));
        }
        return line.toString();
    }

    /**
     * For each row the median of each system's rounds and the median of the rounds' ratios, first to each other one.
     */
    static String table(List<String> names, Map<LoadRow, Map<String, List<LoadFigures>>> measured) {
        TextTable table = new TextTable();
        List<String> head = new ArrayList<>(List.of("median of the rounds", "server"));
        LoadFigures.COLUMNS.forEach(column -> head.add(column.name()));
        table.row(head.toArray(new String[0]));
        measured.forEach((row, servers) -> {
            String label = row.name();
            for (String name : names) {
                List<LoadFigures> rounds = servers.getOrDefault(name, List.of());
                table.row(cells(label, name, column -> Median.of(column.of(rounds))));
                label = "";
            }
            List<LoadFigures> first = servers.getOrDefault(names.getFirst(), List.of());
            for (String other : names.subList(1, names.size())) {
                List<LoadFigures> second = servers.getOrDefault(other, List.of());
                String title = names.size() == 2 ? "ratio" : "ratio to " + other;
                table.row(cells(label, title, column -> Median.ofRatios(column.of(first), column.of(second))));
            }
        });
        return table.toString();
    }

    private static String[] cells(
            String label, String name, java.util.function.ToDoubleFunction<LoadFigures.Column> figure) {
        List<String> cells = new ArrayList<>(List.of(label, name));
        LoadFigures.COLUMNS.forEach(column -> cells.add(TextTable.number(figure.applyAsDouble(column))));
        return cells.toArray(new String[0]);
    }

    /** The servers of one round; closing closes all of them. */
    private static final class Servers implements Closeable {
        final List<SystemUnderTest> running = new ArrayList<>();

        SystemUnderTest start(Callable<SystemUnderTest> starter) throws IOException {
            try {
                SystemUnderTest server = starter.call();
                running.add(server);
                return server;
            } catch (IOException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IOException("a server could not be started", e);
            }
        }

        @Override
        public void close() throws IOException {
            IOException failure = null;
            for (SystemUnderTest server : running) {
                try {
                    server.close();
                } catch (IOException e) {
                    failure = e;
                }
            }
            if (failure != null) {
                throw failure;
            }
        }
    }
}
