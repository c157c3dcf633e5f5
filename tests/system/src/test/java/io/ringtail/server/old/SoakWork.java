package io.ringtail.server.old;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client's work on the pool of keys. It draws edits that are valid for what Redis holds.
 *
 * <p>Two servers cannot be compared at the moment of an expiry. So only {@link #endLives} gives short lives, and its
 * caller uses no key until they are over. Confined to the test's thread.
 */
final class SoakWork {
    /** A large hash that lives on, while its counted fields end. */
    private static final String COUNTERS = "counters";

    private static final long SHORT_LIFE_MILLIS = 2_500;
    private static final long LONG_LIFE_MILLIS = Duration.ofDays(100).toMillis();

    /** Lua cannot pass many more arguments to a command. */
    private static final int SCRIPT_WORDS_MAX = 4_000;

    /** Runs commands, each of which follows the number of its words. Tabs keep the script one word. */
    private static final String SCRIPT = ("local i,r=1,{} while ARGV[i] do local n=tonumber(ARGV[i])"
                    + " r[#r+1]=redis.call(unpack(ARGV,i+1,i+n)) i=i+n+1 end return r")
            .replace(' ', '\t');

    private record EndedLife(SoakKey key, SoakType type, SoakState reuse) {}

    private final SoakCluster cluster;
    private final TwinClient client;
    private final SoakJournal journal;
    private final Random random;
    private final List<SoakKey> pool;
    private final List<EndedLife> ended = new ArrayList<>();
    private boolean usesUnreplicated = true;
    private int serial;

    SoakWork(SoakCluster cluster, TwinClient client, SoakJournal journal, Random random) {
        this.cluster = cluster;
        this.client = client;
        this.journal = journal;
        this.random = random;
        pool = SoakKey.pool(random);
    }

    /** All keys that can be read now. */
    List<String> names() {
        return Stream.concat(pool.stream().map(SoakKey::name), Stream.of(COUNTERS))
                .filter(name -> cluster.areAllRunning() || SoakKey.isReplicated(name))
                .toList();
    }

    /** Keys with one replica return to their state in an old copy, so they must not change while such a copy waits. */
    void useUnreplicated(boolean isAllowed) {
        usesUnreplicated = isAllowed;
    }

    private List<SoakKey> shuffledKeys() {
        List<SoakKey> keys = new ArrayList<>(pool);
        keys.removeIf(key -> !SoakKey.isReplicated(key.name()) && !(usesUnreplicated && cluster.areAllRunning()));
        Collections.shuffle(keys, random);
        return keys;
    }

    int drawNode() {
        return draw(cluster.serving());
    }

    private <T> T draw(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // ---- lives

    /** Gives each missing key its usual value. */
    void fill() throws IOException {
        for (SoakKey key : shuffledKeys()) {
            if (client.type(key.name()).isEmpty()) {
                applyAtAnyWriter(key, add(key, key.type(), key.size()));
            }
        }
        List<String> counts = new ArrayList<>(SoakType.HASH.add(COUNTERS, SoakSize.OVER_128, 1, ++serial));
        counts.add("HINCRBY " + COUNTERS + " m 5");
        applySurely(List.of(COUNTERS), counts);
    }

    /** Writes hundreds of records that {@link #endLives} leaves alone. */
    void writeLastingFields() {
        applySurely(List.of(COUNTERS), SoakType.HASH.add(COUNTERS, SoakSize.PAGES, 2, ++serial));
    }

    /** Deletes some keys, lets more expire, and leaves a few. Returns the time by which all these lives are over. */
    long endLives() throws IOException {
        ended.clear();
        List<SoakKey> keys = shuffledKeys();
        for (int i = 3; i < keys.size(); i++) {
            SoakKey key = keys.get(i);
            Optional<SoakType> type = client.type(key.name());
            boolean isDeleted = i % 3 == 0;
            // No command on the key follows, so the replies are the same whether or not the time has passed.
            String command = isDeleted ? "DEL " + key.name() : "PEXPIREAT " + key.name() + " " + shortEnd();
            if (type.isPresent() && applyAtAnyWriter(key, List.of(command))) {
                ended.add(new EndedLife(
                        key, type.get(), isDeleted ? SoakState.REUSED_AFTER_DELETION : SoakState.REUSED_AFTER_EXPIRY));
            }
        }
        applySurely(List.of(COUNTERS), List.of("HDEL " + COUNTERS + " n"));
        if (client.hasFieldExpiry()) {
            // The script drops the reply, which tells whether the time had passed when the command ran.
            String expiry = "EVAL redis.call('HPEXPIREAT',KEYS[1],ARGV[1],'FIELDS',2,'m','e1') 1 " + COUNTERS + " ";
            journal.note("the fields m and e1 of " + COUNTERS + " get a short life");
            cluster.await(
                    "fields get an expiry",
                    () -> client.apply(drawNode(), List.of(COUNTERS), List.of(expiry + shortEnd())));
        }
        return shortEnd();
    }

    private static long shortEnd() {
        return System.currentTimeMillis() + SHORT_LIFE_MILLIS;
    }

    /** Writes the keys again whose ends have settled. Nothing must have read them since {@link #endLives}. */
    void beginNextLives() throws IOException {
        for (int i = 0; i < ended.size(); i++) {
            EndedLife life = ended.get(i);
            List<SoakType> others = List.copyOf(EnumSet.complementOf(EnumSet.of(life.type)));
            SoakType type = i % 5 == 0 ? draw(others) : life.type;
            SoakSize size = random.nextBoolean() ? life.key.size() : SoakSize.IN_HEADER;
            if (applyAtAnyWriter(life.key, add(life.key, type, size))) {
                journal.reach(life.reuse);
                if (type != life.type) {
                    journal.reach(SoakState.REUSED_AS_ANOTHER_TYPE);
                }
                if (life.key.name().startsWith(SoakKey.SIBLINGS)) {
                    journal.reach(SoakState.SIBLINGS_REUSED);
                }
            }
        }
        String write = draw(List.of("HSET ", "HINCRBY ")) + COUNTERS;
        applySurely(List.of(COUNTERS), List.of(write + " n 10", write + " m 10"));
        journal.reach(SoakState.COUNTER_REUSED_AFTER_DELETION);
        if (client.hasFieldExpiry()) {
            journal.reach(SoakState.COUNTER_REUSED_AFTER_EXPIRY);
        }
    }

    // ---- random edits

    /** Makes one edit, and returns its keys. */
    List<String> step() throws IOException {
        List<SoakKey> keys = shuffledKeys();
        if (random.nextInt(4) == 0) {
            // These keys share a slot, and a rename among them moves a pointer.
            keys.removeIf(key -> !key.name().startsWith(SoakKey.TAG));
        }
        keys = keys.subList(0, draw(List.of(1, 1, 2, 3)));
        List<String> names = keys.stream().map(SoakKey::name).toList();
        List<String> commands = new ArrayList<>();
        if (keys.size() == 2
                && random.nextInt(3) == 0
                && client.type(names.getFirst()).isPresent()) {
            String both = String.join(" ", names);
            commands.add(random.nextBoolean() ? "RENAME " + both : "COPY " + both + " REPLACE");
        } else {
            for (SoakKey key : keys) {
                commands.addAll(drawChange(key));
            }
        }
        apply(names, commands);
        return names;
    }

    private List<String> drawChange(SoakKey key) throws IOException {
        String name = key.name();
        SoakType type = client.type(name).orElse(null);
        if (type == null) {
            return add(key, random.nextBoolean() ? key.type() : draw(List.of(SoakType.values())), key.size());
        }
        long endMillis = System.currentTimeMillis() + LONG_LIFE_MILLIS;
        return switch (random.nextInt(12)) {
            case 0 -> List.of("DEL " + name);
            case 1 -> List.of("PEXPIREAT " + name + " " + endMillis);
            case 2 -> List.of(random.nextBoolean() ? "PERSIST " + name : "SET " + name + " " + ++serial);
            case 3, 4 -> List.of(type.shrink(name, draw(List.of(1, 5, 140))));
            case 5 -> add(key, type, draw(List.of(SoakSize.OVER_128, SoakSize.PAGES, SoakSize.LARGE_VALUES)));
            case 6 ->
                type == SoakType.HASH && client.hasFieldExpiry()
                        ? List.of("HPEXPIREAT " + name + " " + endMillis + " FIELDS 2 n e1")
                        : List.of(type.shrink(name, 1));
            default -> add(key, type, SoakSize.IN_HEADER);
        };
    }

    private List<String> add(SoakKey key, SoakType type, SoakSize size) {
        journal.reach(type);
        if (type != SoakType.COUNTER && type != SoakType.HYPERLOGLOG) {
            journal.reach(size);
        }
        return type.add(key.name(), size, draw(List.of(0, 0, 1, 2, 7)), ++serial);
    }

    // ---- ways to send an edit

    /** An edit of several slots runs at the client's node and not at the leader, so a key meets many writers. */
    private boolean applyAtAnyWriter(SoakKey key, List<String> commands) throws IOException {
        if (random.nextBoolean()) {
            return apply(List.of(key.name()), commands);
        }
        List<String> more = new ArrayList<>(commands);
        more.add("HINCRBY " + COUNTERS + " edits 1");
        return apply(List.of(key.name(), COUNTERS), more);
    }

    /** Sends an edit again if it was not served, because a state of the soak depends on this very edit. */
    private void applySurely(List<String> keys, List<String> commands) {
        cluster.await("an edit of " + keys + " is served", () -> apply(keys, commands));
    }

    private boolean apply(List<String> keys, List<String> commands) throws IOException {
        int node = drawNode();
        boolean isScript =
                random.nextInt(5) == 0 && commands.stream().allMatch(command -> wordCount(command) < SCRIPT_WORDS_MAX);
        journal.note("n" + node + (isScript ? " gets a script on " : " gets an edit of ") + keys);
        commands.stream().limit(6).forEach(command -> journal.note("    " + command));
        boolean isDone = client.apply(node, keys, isScript ? script(keys, commands) : transaction(commands));
        if (isDone && isScript) {
            journal.reach(SoakState.SCRIPT);
        }
        if (isDone && keys.size() > 1 && !keys.stream().allMatch(key -> key.startsWith(SoakKey.TAG))) {
            journal.reach(SoakState.SEVERAL_SLOTS);
        }
        return isDone;
    }

    private static List<String> transaction(List<String> commands) {
        return commands.size() == 1
                ? commands
                : Stream.of(List.of("MULTI"), commands, List.of("EXEC"))
                        .flatMap(List::stream)
                        .toList();
    }

    private static List<String> script(List<String> keys, List<String> commands) {
        String arguments = commands.stream()
                .map(command -> wordCount(command) + " " + command)
                .collect(Collectors.joining(" "));
        return List.of("EVAL " + SCRIPT + " " + keys.size() + " " + String.join(" ", keys) + " " + arguments);
    }

    private static long wordCount(String command) {
        return 1 + command.chars().filter(character -> character == ' ').count();
    }
}
