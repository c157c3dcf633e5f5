package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that change large keys while a {@link ModelFollower} follows one node, and the checker {@code
 * FollowerEqualsKeys}: after the faults, the follower comes to have all keys as they are, and no staging key. Its link
 * is cut at random bytes. Confined to the world's thread.
 */
final class FollowerClients implements StrictWorkload {

    static final String PREFIX = "p:";

    /** Each write leaves this byte of a string equal to the first one. So a torn value shows. */
    static final int TWIN_OFFSET = 17_000;

    private static final int LIFE_MILLIS = 1_000;
    private static final int NAME_COUNT = 40;
    private static final int CUT_ONE_IN = 100;
    private static final List<String> KEYS =
            List.of("p:h", "p:h{1}", "p:l", "p:l{2}", "p:z", "p:z{3}", "p:s", "p:x", "p:t");

    /** By the letter of the type. K is the key, E an element, N a number, V a large value, and C a byte. */
    private static final Map<Character, List<String>> CHANGES = Map.of(
            'h',
            List.of("HSET K E N E N E N E N", "HSET K E N", "HDEL K E E"),
            'l',
            List.of("RPUSH K E E E E", "LPUSH K E E E", "LINSERT K AFTER E E", "LREM K 0 E", "LTRIM K 1 -2"),
            's',
            List.of("SADD K E E E E", "SREM K E E"),
            't',
            List.of("SET K V", "BITFIELD K SET u8 0 C SET u8 #" + TWIN_OFFSET + " C", "SETRANGE K 20000 E", "DEL K"),
            'x',
            List.of("XADD K * E E", "XADD K MAXLEN 12 * E E"),
            'z',
            List.of("ZADD K N E N E N E N E", "ZINCRBY K N E", "ZPOPMIN K"));

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Connections connections;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final ModelFollower follower = new ModelFollower();
    private final Set<String> unequal = new TreeSet<>(KEYS);
    private int followedIndex;
    private @Nullable SimulatedNode followed;
    private boolean isStopped;

    FollowerClients(SimulatedWorld world, SimulatedCluster cluster, Connections connections, Pacing pacing) {
        this.world = world;
        this.cluster = cluster;
        this.connections = connections;
        this.pacing = pacing;
        random = world.newRandom();
        world.afterMillis(random.nextInt(LIFE_MILLIS), this::connect);
    }

    private void connect() {
        followedIndex = cluster.isGone(followedIndex) ? cluster.drawStaying(random) : followedIndex;
        if (cluster.node(followedIndex) instanceof SimulatedNode node
                && node.isReady()
                && node != followed
                && !isDone()) {
            followed = node;
            node.follow(
                    follower.connect(),
                    bytes -> node == followed && take(bytes),
                    () -> followed = node == followed ? null : followed);
        }
        world.afterMillis(100, this::connect);
    }

    private boolean take(byte[] bytes) {
        boolean isCut = isDone() || (!isStopped && random.nextInt(CUT_ONE_IN) == 0);
        return follower.take(isCut ? Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)) : bytes) && !isCut;
    }

    @Override
    public void addClient() {
        pacing.repeat(
                500,
                () -> pacing.nanosToBeat() / 2,
                (connection, over) -> connection.sendLast(List.of(new Command(nextWrite(), _ -> {})), over));
    }

    private String nextWrite() {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        List<String> forms = random.nextInt(40) == 0
                ? List.of("DEL K", "PEXPIRE K N")
                : Objects.requireNonNull(CHANGES.get(key.charAt(PREFIX.length())));
        int letter = random.nextInt('a', 'z');
        return Stream.of(forms.get(random.nextInt(forms.size())).split(" ", -1))
                .map(word -> switch (word) {
                    case "K" -> key;
                    case "C" -> "" + letter;
                    case "V" -> Character.toString(letter).repeat(TWIN_OFFSET + letter);
                    case "N" -> "" + random.nextInt(LIFE_MILLIS);
                    // A few of these make a key too large to be sent whole.
                    case "E" ->
                        new SplittableRandom(random.nextInt(NAME_COUNT))
                                .longs(8)
                                .mapToObj(Long::toHexString)
                                .collect(Collectors.joining());
                    default -> word;
                })
                .collect(Collectors.joining(" "));
    }

    @Override
    public void stop() {
        isStopped = true;
        connections.whenIdle(() -> world.afterMillis(2L * LIFE_MILLIS, () -> KEYS.forEach(this::compare)));
    }

    private void compare(String key) {
        char type = key.charAt(PREFIX.length());
        String read = switch (type) {
            case 'h' -> "HGETALL " + key;
            case 'l' -> "LRANGE " + key + " 0 -1";
            case 's' -> "SMEMBERS " + key;
            case 't' -> "GETRANGE " + key + " 0 -1";
            case 'x' -> "XRANGE " + key + " - +";
            default -> "ZRANGE " + key + " 0 -1 WITHSCORES";
        };
        pacing.insist(() -> new Command(read, _ -> {}), result -> {
            Stream<String> elements = result.words().stream()
                    .filter(word -> !word.isEmpty())
                    .gather(Gatherers.windowFixed(type == 'x' ? 3 : type == 'h' || type == 'z' ? 2 : 1))
                    .map(words -> String.join(" ", words));
            boolean isOrdered = type == 'l' || type == 'x';
            if (!follower.hasStagingKey()
                    && follower.elements(key).equals((isOrdered ? elements : elements.sorted()).toList())) {
                unequal.remove(key);
            } else {
                world.afterMillis(LIFE_MILLIS, () -> compare(key));
            }
        });
    }

    @Override
    public boolean isDone() {
        return unequal.isEmpty();
    }

    @Override
    public List<Violation> check() {
        return unequal.stream()
                .map(key -> new Violation(
                        "FollowerEqualsKeys", key, "differs at the follower of n" + followedIndex, List.of()))
                .toList();
    }
}
