package io.ringtail.simulation;

import io.ringtail.simulation.StrictCommands.Asked;
import io.ringtail.simulation.check.CollectionsAreWhole;
import io.ringtail.simulation.check.Linearizability.Meaning;
import io.ringtail.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Long commands on three collections of one type. A simulated node takes a dozen elements for many, so these commands
 * run in the background and spill. Collections with a hash tag get inodes, which are renamed, overwritten and expire.
 * Scripts prolong a key that is about to expire, and some stay suspended for seconds beyond its old expiry.
 *
 * <p>Confined to the world's thread.
 */
final class LongCommands implements FamilyCommands {
    private static final int KEY_COUNT = 3;
    private static final int CONCURRENT_MAX = 5;
    private static final int ADDED_MAX = 14;
    private static final long LIFE_MILLIS_MAX = 400;

    /** Beyond the second for which compaction keeps what has expired, and the age at which a memtable is flushed. */
    private static final long STALL_MILLIS_MIN = 2000;

    private static final long STALL_MILLIS_MAX = 4000;
    private static final int STALLS_ONE_IN = 3;

    /** All numbers of a run have as many digits, so elements sort as their scores do. */
    private static final int FIRST_NUMBER = 100_000;

    private final LargeCollection type;
    private final String name;
    private final RandomGenerator random;

    /** Commands that ask for the count and the elements of keys, and for nothing else. */
    private final Set<Asked> censuses = Collections.newSetFromMap(new IdentityHashMap<>());

    private final List<Violation> violations = new ArrayList<>();
    private int nextNumber = FIRST_NUMBER;

    /** The key that the last command has given a short life. */
    private @Nullable String expiring;

    LongCommands(LargeCollection type, String name, RandomGenerator random) {
        this.type = type;
        this.name = name;
        this.random = random;
    }

    @Override
    public Asked next() {
        String doomed = expiring;
        expiring = null;
        if (doomed != null && random.nextInt(4) != 0) {
            return prolong(doomed);
        }
        String key = key(random.nextInt(KEY_COUNT));
        return switch (nextNumber == FIRST_NUMBER ? 0 : random.nextInt(16)) {
            case 0, 1 -> add(key);
            case 2, 3 -> census(List.of(key));
            case 4 -> type.read(key);
            case 5, 6 -> {
                expiring = key;
                yield transaction(List.of(add(key), expireSoon(key)));
            }
            case 7, 8 -> transaction(several());
            case 9, 10 -> script(several(), 0);
            case 11 -> transaction(List.of(change(), script(several(), 0), change()));
            default -> change();
        };
    }

    private Asked prolong(String key) {
        Asked prolong = random.nextBoolean() ? LargeCollection.persist(key) : LargeCollection.expireLate(key);
        if (random.nextInt(STALLS_ONE_IN) == 0) {
            return script(List.of(prolong), random.nextLong(STALL_MILLIS_MIN, STALL_MILLIS_MAX));
        }
        List<Asked> requests = List.of(prolong, change());
        return random.nextBoolean() ? script(requests, 0) : transaction(requests);
    }

    /** Later requests read what earlier ones have staged or spilled. */
    private List<Asked> several() {
        List<Asked> requests = new ArrayList<>();
        for (int i = random.nextInt(2, 5); i > 0; i--) {
            requests.add(change());
        }
        String key = key(random.nextInt(KEY_COUNT));
        requests.add(random.nextBoolean() ? type.count(key) : type.read(key));
        return requests;
    }

    private Asked change() {
        int index = random.nextInt(KEY_COUNT);
        String key = key(index);
        String other = key(index + random.nextInt(1, KEY_COUNT));
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> add(key);
            case 3, 4, 5 -> LargeCollection.copy(other, key);
            case 6, 7 -> type.store(key, other, key(random.nextInt(KEY_COUNT)));
            case 8, 9 -> LargeCollection.rename(other, key);
            case 10 -> type.remove(key, elements(random.nextInt(FIRST_NUMBER, nextNumber + 1), ADDED_MAX));
            case 11 -> LargeCollection.overwrite(key);
            case 12 -> expireSoon(key);
            default -> LargeCollection.delete(key);
        };
    }

    private Asked add(String key) {
        List<String> fresh = elements(nextNumber, random.nextInt(2, ADDED_MAX + 1));
        nextNumber += fresh.size();
        return type.add(key, fresh);
    }

    private Asked expireSoon(String key) {
        return LargeCollection.expireSoon(key, random.nextLong(1, LIFE_MILLIS_MAX));
    }

    private static List<String> elements(int firstNumber, int count) {
        return IntStream.range(firstNumber, firstNumber + count)
                .mapToObj(number -> LargeCollection.ELEMENT + number)
                .toList();
    }

    private String key(int index) {
        return name + ":" + index % KEY_COUNT;
    }

    @Override
    public Asked readAll() {
        return census(IntStream.range(0, KEY_COUNT).mapToObj(this::key).toList());
    }

    private Asked census(List<String> keys) {
        List<Asked> requests = new ArrayList<>();
        keys.forEach(key -> requests.addAll(List.of(type.count(key), type.read(key))));
        Asked census = transaction(requests);
        censuses.add(census);
        return census;
    }

    private static Asked transaction(List<Asked> requests) {
        return together(Requests.transaction(lines(requests).toArray(String[]::new)), requests);
    }

    private Asked script(List<Asked> requests, long stallMillis) {
        Set<String> keys = Requests.keys(String.join(" ", lines(requests)), name);
        return together(Requests.longScript(keys, lines(requests), stallMillis), requests);
    }

    private static List<String> lines(List<Asked> requests) {
        return requests.stream().map(Asked::lines).toList();
    }

    private static Asked together(String lines, List<Asked> requests) {
        Meaning inOrder = values -> {
            StringJoiner replies = new StringJoiner(" ");
            requests.forEach(request -> replies.add(request.meaning().apply(values)));
            return replies.toString();
        };
        return new Asked(lines, requests.stream().anyMatch(Asked::writes), inOrder);
    }

    @Override
    public int concurrentMax() {
        return CONCURRENT_MAX;
    }

    @Override
    public boolean repliesTellChanges() {
        return false;
    }

    @Override
    public String replied(Asked asked, String reply) {
        List<String> words = new ArrayList<>(List.of(reply.split(" ", -1)));
        if (censuses.remove(asked)) {
            violations.addAll(CollectionsAreWhole.check(name, words, LargeCollection.ELEMENT));
        }
        if (!type.isOrdered()) {
            sortElements(words);
        }
        return String.join(" ", words);
    }

    /** The elements of two collections never follow each other in a reply. */
    private static void sortElements(List<String> words) {
        int first = 0;
        for (int i = 0; i <= words.size(); i++) {
            if (i == words.size() || !words.get(i).startsWith(LargeCollection.ELEMENT)) {
                Collections.sort(words.subList(first, i));
                first = i + 1;
            }
        }
    }

    @Override
    public List<Violation> check() {
        return violations;
    }
}
