package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.check.FeedFollowsKeys;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that count, set, rename, expire and delete keys under the prefix of a feed. Many keys are written only once,
 * so that no later write mends what the feed has missed. After the faults, {@link FeedFollowsKeys} compares the feed's
 * stream with the keys. Confined to the world's thread.
 */
final class FeedClients implements StrictWorkload {

    private static final String PREFIX = "f:";
    private static final String STREAM = "changes";
    private static final long PATIENCE_MILLIS = 500;
    private static final int DEPTH_MAX = 4;
    private static final int KEY_COUNT = 8;
    private static final int LIFE_MILLIS_MAX = 1_500;
    private static final int FLUSHES_ONE_IN = 150;

    /** The kinds of keys. Each has its initial behind the prefix. */
    private enum Family {
        COUNTER("GET %s", "value"),
        HASH_COUNTER("HGET %s n", "field:n"),
        ONCE("GET %s", "value"),
        STRING("GET %s", "value"),
        EXPIRING_FIELD("HGET %s n", "field:n"),
        JSON("JSON.GET %s", "value"),
        LIST("TYPE %s", "type");

        final String read;
        final String field;

        Family(String read, String field) {
            this.read = read;
            this.field = field;
        }

        static Family of(String key) {
            return Stream.of(values())
                    .filter(family -> key.startsWith(family.prefix()))
                    .findAny()
                    .orElse(LIST);
        }

        String prefix() {
            return PREFIX + name().charAt(0);
        }
    }

    private final SimulatedWorld world;
    private final Connections connections;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final String feedPrefix;
    private final boolean flushes;
    private final Set<String> keys = new TreeSet<>();
    private BooleanSupplier mayReset = () -> true;
    private boolean exists;
    private int nextNumber;
    private List<Violation> differences =
            List.of(new Violation("HealedClusterServes", STREAM, "is not read", List.of()));
    private @Nullable FeedFollowsKeys feed;

    /** Begins to create the feed. In some runs it has all keys, and in some an index reads the same lists. */
    FeedClients(SimulatedWorld world, Connections connections, Pacing pacing) {
        this.world = world;
        this.connections = connections;
        this.pacing = pacing;
        random = world.newRandom();
        // The pages of its own stream would overrun a small list.
        feedPrefix = random.nextBoolean() || Program.hasSmallLists(world.seed()) ? PREFIX : "";
        flushes = random.nextInt(5) == 0;
        if (random.nextInt(4) == 0) {
            String index = "FT.CREATE i PREFIX 1 " + Family.HASH_COUNTER.prefix() + " SCHEMA n NUMERIC";
            pacing.insist(() -> new Command(index, _ -> {}), _ -> {});
        }
        String create = "RT.FEED CREATE feed PREFIX " + feedPrefix + " STREAM " + STREAM;
        pacing.insist(
                () -> new Command(create, _ -> {}),
                result -> exists = result.text().equals("OK"));
    }

    /** Whether the feed has begun, and its creator has been told so. */
    boolean hasBegun() {
        return exists;
    }

    /** Has each reset count as a violation, unless something gives a reason for it. */
    void forbidResetsUnless(BooleanSupplier hasReason) {
        mayReset = hasReason;
    }

    @Override
    public boolean clearsDatabase() {
        return flushes;
    }

    @Override
    public void addClient() {
        pacing.repeat(PATIENCE_MILLIS, pacing::nanosToBeat, (connection, over) -> {
            int depth = 1 + random.nextInt(DEPTH_MAX);
            connection.sendLast(
                    Stream.generate(() -> new Command(nextWrite(), _ -> {}))
                            .limit(depth)
                            .toList(),
                    over);
        });
    }

    private String nextWrite() {
        if (flushes && random.nextInt(FLUSHES_ONE_IN) == 0) {
            return "FLUSHDB";
        }
        Family family = random.nextInt(3) == 0 ? Family.ONCE : Family.values()[random.nextInt(Family.values().length)];
        int number = nextNumber++;
        String key = key(family, family == Family.ONCE ? number : drawIndex());
        int lifeMillis = 1 + random.nextInt(LIFE_MILLIS_MAX);
        int fillers = DocumentType.drawFillers(random);
        boolean isOther = random.nextInt(3) == 0;
        return switch (family) {
            case COUNTER -> "INCR " + key;
            case HASH_COUNTER ->
                Requests.transaction(
                        "HINCRBY " + key + " n 1",
                        "HSET " + key
                                + IntStream.rangeClosed(0, fillers)
                                        .mapToObj(i -> " f" + i + " x")
                                        .collect(Collectors.joining()));
            case ONCE -> "SET " + key + " " + number + (isOther ? " PX " + lifeMillis : "");
            case STRING ->
                !isOther
                        ? "SET " + key + " " + number
                        : random.nextBoolean() ? "DEL " + key : "RENAME " + key + " " + key(family, drawIndex());
            case EXPIRING_FIELD ->
                Requests.transaction(
                        DocumentType.HASH.change(key, number, fillers),
                        isOther
                                ? "PEXPIRE " + key + " " + lifeMillis
                                : "HPEXPIRE " + key + " " + lifeMillis + " FIELDS 1 n");
            case JSON -> isOther ? "DEL " + key : DocumentType.JSON.change(key, number, fillers);
            case LIST -> isOther ? "RPUSH " + key + " " + number : "LPOP " + key;
        };
    }

    private int drawIndex() {
        return random.nextInt(1 + random.nextInt(KEY_COUNT));
    }

    /** Every other key has a hash tag, which an inode needs. */
    private String key(Family family, int index) {
        String key = family.prefix() + (index % 2 == 0 ? "{" + index + "}" : index);
        keys.add(key);
        return key;
    }

    @Override
    public void stop() {
        connections.whenIdle(() -> world.afterMillis(2L * LIFE_MILLIS_MAX, this::compare));
    }

    /** Goes on until the feed has caught up. */
    private void compare() {
        pacing.later(connection -> {
            Map<String, String> states = new TreeMap<>();
            List<Command> reads = new ArrayList<>();
            for (String key : keys) {
                reads.add(new Command(Family.of(key).read.replace("%s", key), result -> {
                    if (result.isAnswered()) {
                        states.put(key, result.text().equals("none") ? FeedFollowsKeys.ABSENT : result.text());
                    }
                }));
            }
            reads.add(new Command("XRANGE " + STREAM + " - +", result -> {
                if (result.isAnswered()
                        && states.size() == keys.size()
                        && !result.text().isEmpty()) {
                    feed = new FeedFollowsKeys(result.words(), FeedClients::valueOf);
                    differences = feed.checkLastEntries(states);
                }
            }));
            connection.sendLast(reads, () -> {
                if (!isDone()) {
                    world.afterMillis(LIFE_MILLIS_MAX, this::compare);
                }
            });
        });
    }

    private static String valueOf(Map<String, String> entry) {
        return entry.getOrDefault(Family.of(entry.getOrDefault("key", "")).field, FeedFollowsKeys.ABSENT);
    }

    @Override
    public boolean isDone() {
        return differences.isEmpty();
    }

    @Override
    public List<Violation> check() {
        List<Violation> violations = new ArrayList<>(differences);
        if (feed != null && !flushes) {
            violations.addAll(feed.checkCounters(key -> Family.of(key).ordinal() <= Family.HASH_COUNTER.ordinal()));
            violations.addAll(mayReset.getAsBoolean() ? List.of() : feed.checkOnlyFirstIsReset());
        }
        return violations;
    }
}
