package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.Connections.Connection;
import io.ringtail.simulation.check.IndexEqualsStore;
import io.ringtail.simulation.check.SearchesAreFresh;
import io.ringtail.simulation.check.SearchesAreFresh.Row;
import io.ringtail.simulation.check.SearchesAreFresh.Search;
import io.ringtail.simulation.check.SearchesAreFresh.WallTimes;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write hashes and JSON documents, and search them through any node. One more client creates the indexes
 * when keys exist already, and sometimes alters or drops them, or clears the database. {@link SearchesAreFresh} checks
 * the searches.
 *
 * <p>After the faults, each node has to answer a search of each index, and {@link IndexEqualsStore} looks into the
 * nodes.
 *
 * <p>Confined to the world's thread.
 */
final class SearchClients implements StrictWorkload {
    private static final long PATIENCE_MILLIS = 500;
    private static final long FIRST_INDEX_MILLIS_MAX = 1_000;
    private static final long LAST_ROUND_MILLIS = 100;
    private static final int DEPTH_MAX = 3;
    private static final int SEARCH_PERCENT = 35;
    private static final int REDEFINES_ONE_IN = 12;
    private static final int RECENT_WRITES = 40;
    private static final String ALL_ROWS = " LIMIT 0 1000";

    private record Query(String text, IntPredicate matches) {}

    /** What a search asks for. Only contents come from the store. */
    private enum Shape {
        KEYS(" NOCONTENT" + ALL_ROWS, 1),
        SORT_KEYS(" NOCONTENT WITHSORTKEYS SORTBY " + DocumentType.NUMBER + ALL_ROWS, 2),
        CONTENTS(" RETURN 1 " + DocumentType.NUMBER + ALL_ROWS, 3),
        CURSOR(" LOAD 2 __key " + DocumentType.NUMBER + " WITHCURSOR", 4),
        TOTAL(" LIMIT 0 0", 0);

        final String options;
        final int wordsPerRow;

        Shape(String options, int wordsPerRow) {
            this.options = options;
            this.wordsPerRow = wordsPerRow;
        }
    }

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Connections connections;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final SearchesAreFresh history = new SearchesAreFresh();
    private final DocumentWrites writes;
    private final List<KeptIndex> indexes =
            Stream.of(DocumentType.values()).map(KeptIndex::new).toList();
    private final boolean redefines;
    private final boolean flushes;

    /** Each node that has answered a search of an index since the faults, with that index. */
    private final Set<String> served = new TreeSet<>();

    /** The searches that have not found an index whose creation was acknowledged. */
    private final List<Violation> denials = new ArrayList<>();

    private boolean areAllServed;

    /** @param losses the power cuts that may take acknowledged writes away */
    SearchClients(
            SimulatedWorld world,
            SimulatedCluster cluster,
            Connections connections,
            Pacing pacing,
            List<Fault> losses) {
        this.world = world;
        this.cluster = cluster;
        this.connections = connections;
        this.pacing = pacing;
        random = world.newRandom();
        writes = new DocumentWrites(random, this::trueMillis, history);
        redefines = random.nextBoolean();
        flushes = redefines && random.nextBoolean();
        losses.forEach(loss -> history.mayLoseWrites(loss.atNanos()));
        world.afterMillis(
                random.nextLong(FIRST_INDEX_MILLIS_MAX),
                () -> pacing.repeat(PATIENCE_MILLIS, pacing::nanosToBeat, this::keepIndexes));
    }

    private long trueMillis() {
        return SimulatedClock.WORLD_BEGINS_MILLIS + TimeUnit.NANOSECONDS.toMillis(world.nowNanos());
    }

    @Override
    public void addClient() {
        pacing.repeat(PATIENCE_MILLIS, pacing::nanosToBeat, (connection, over) -> {
            int depth = 1 + random.nextInt(DEPTH_MAX);
            connection.sendLast(
                    Stream.generate(() -> next(connection)).limit(depth).toList(), over);
        });
    }

    @Override
    public boolean clearsDatabase() {
        return flushes;
    }

    private Command next(Connection connection) {
        KeptIndex index = indexes.get(random.nextInt(indexes.size()));
        return random.nextInt(100) < SEARCH_PERCENT
                ? search(index, drawQuery(), connection, () -> {})
                : writes.next(index.type);
    }

    private void keepIndexes(Connection connection, Runnable over) {
        List<Command> pipeline = new ArrayList<>();
        if (redefines && random.nextInt(REDEFINES_ONE_IN) == 0) {
            KeptIndex index = indexes.get(random.nextInt(indexes.size()));
            if (flushes && random.nextBoolean()) {
                pipeline.add(writes.flush());
                indexes.forEach(each -> pipeline.add(each.drop()));
            } else if (random.nextBoolean()) {
                pipeline.add(index.drop());
            } else {
                index.wantAnotherField();
            }
        }
        indexes.forEach(index -> pipeline.add(index.next()));
        connection.sendLast(pipeline, over);
    }

    private Query drawQuery() {
        int bound = Math.max(0, writes.nextNumber() - random.nextInt(RECENT_WRITES));
        String tag = DocumentType.tagOf(random.nextInt(DocumentType.TAG_COUNT));
        return switch (random.nextInt(4)) {
            case 0 ->
                new Query(
                        "@" + DocumentType.TAG + ":{" + tag + "}",
                        n -> DocumentType.tagOf(n).equals(tag));
            case 1 -> between(bound, Integer.MAX_VALUE);
            case 2 -> between(0, bound);
            default -> between(0, Integer.MAX_VALUE);
        };
    }

    private static Query between(int least, int most) {
        return new Query("@" + DocumentType.NUMBER + ":[" + least + "\t" + most + "]", n -> n >= least && n <= most);
    }

    /** @param whenJudged runs if the search has succeeded outside of a first indexing */
    private Command search(KeptIndex index, Query query, Connection connection, Runnable whenJudged) {
        Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
        String lines = (shape == Shape.CURSOR ? "FT.AGGREGATE " : "FT.SEARCH ") + index.name() + " " + query.text
                + shape.options;
        boolean wasBuilt = index.isBuilt();
        int changes = index.changes();
        long lowestMillis = cluster.lowestWallMillis();
        String name = index.name();
        // A FLUSHDB of unknown outcome may still take a later index away.
        boolean existed = index.exists(name) && !flushes;
        return new Command(lines, result -> {
            if (existed
                    && index.exists(name)
                    && result.isAnswered()
                    && result.text().equals(Result.NO_SUCH_INDEX)) {
                denials.add(new Violation(
                        "CreatedIndexesAreKnown", Requests.brief(lines), "no such index at " + connection, List.of()));
            }
            if (result.isAnswered()
                    && !result.text().equals(Result.NO_SUCH_INDEX)
                    && wasBuilt
                    && index.changes() == changes) {
                WallTimes wall =
                        new WallTimes(Math.min(lowestMillis, cluster.lowestWallMillis()), cluster.highestWallMillis());
                List<String> words = result.words();
                history.searched(new Search(
                        Requests.brief(lines) + " at " + connection,
                        result.span(),
                        wall,
                        index.type.prefix,
                        query.matches,
                        Integer.parseInt(words.getFirst()),
                        rows(words, shape)));
                whenJudged.run();
            }
        });
    }

    /** The number of a row is its last word. A sort key has a sign before it. */
    private static @Nullable List<Row> rows(List<String> words, Shape shape) {
        if (shape == Shape.TOTAL) {
            return null;
        }
        List<Row> rows = new ArrayList<>();
        // The one page of a cursor has a name before each key, and ends with the id 0.
        int extra = shape == Shape.CURSOR ? 1 : 0;
        for (int i = 1; i < words.size() - extra; i += shape.wordsPerRow) {
            String last = words.get(i + shape.wordsPerRow - 1);
            rows.add(
                    new Row(words.get(i + extra), shape == Shape.KEYS ? null : Integer.valueOf(last.replace("#", ""))));
        }
        return rows;
    }

    @Override
    public void stop() {
        connections.whenIdle(this::searchEverywhere);
    }

    /** Goes on until each node has answered a search of each index. */
    private void searchEverywhere() {
        areAllServed = cluster.isReady();
        for (int node : cluster.staying().keySet()) {
            for (KeptIndex index : indexes) {
                String pair = index.name() + " at n" + node;
                areAllServed &= served.contains(pair);
                if (!served.contains(pair) && connections.open(node) instanceof Connection connection) {
                    Command search = search(index, between(0, Integer.MAX_VALUE), connection, () -> served.add(pair));
                    connection.sendLast(List.of(index.next(), search), () -> {});
                }
            }
        }
        if (!areAllServed) {
            world.afterMillis(LAST_ROUND_MILLIS, this::stop);
        }
    }

    @Override
    public boolean isDone() {
        return areAllServed && compareIndexes().isEmpty();
    }

    private List<Violation> compareIndexes() {
        Map<Integer, List<IndexEqualsStore.Documents>> ofNodes = new TreeMap<>();
        cluster.staying().forEach((index, node) -> ofNodes.put(index, node.documents(DocumentType.NUMBER)));
        return IndexEqualsStore.check(ofNodes);
    }

    @Override
    public List<Violation> check() {
        List<Violation> violations = new ArrayList<>(history.check());
        denials.stream().limit(1).forEach(violations::add);
        if (areAllServed) {
            violations.addAll(compareIndexes());
        } else {
            violations.add(
                    new Violation("HealedClusterServes", "searches", "only these succeed: " + served, List.of()));
        }
        return violations;
    }
}
