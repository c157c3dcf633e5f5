package io.ringtail.simulation;

import static io.ringtail.simulation.check.SearchesAreFresh.ABSENT;
import static io.ringtail.simulation.check.SearchesAreFresh.NO_EXPIRY;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.check.SearchesAreFresh;
import io.ringtail.simulation.check.SearchesAreFresh.Write;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The writes of {@link SearchClients}. What a write leaves of its keys does not depend on what they held, so the
 * checker needs no order of concurrent writes. Confined to the world's thread.
 */
final class DocumentWrites {
    /**
     * Of each type. The first keys are busy. The others are rare, so that a later write seldom mends their documents.
     */
    private static final int KEY_COUNT = 16;

    private static final int BUSY_KEY_COUNT = 4;
    private static final int EXPIRING_ONE_IN = 4;
    private static final long LIFE_MILLIS_MAX = 1_500;

    /** Only a clock that is far ahead reaches it. */
    private static final long LONG_LIFE_MILLIS = 3_600_000;

    private final RandomGenerator random;
    private final LongSupplier wallMillis;
    private final SearchesAreFresh history;
    private int nextNumber;

    DocumentWrites(RandomGenerator random, LongSupplier wallMillis, SearchesAreFresh history) {
        this.random = random;
        this.wallMillis = wallMillis;
        this.history = history;
    }

    /** No write has this number yet, or a higher one. */
    int nextNumber() {
        return nextNumber;
    }

    Command next(DocumentType type) {
        int index = drawIndex();
        String key = key(type, index);
        int number = nextNumber++;
        int fillers = DocumentType.drawFillers(random);
        String change = type.change(key, number, fillers);
        int otherIndex = drawIndex();
        String other = key(type, otherIndex);
        int choice = random.nextInt(12);
        if (choice == 0) {
            return command("DEL " + key, Map.of(key, ABSENT), NO_EXPIRY);
        } else if (mayExpire(index)) {
            return expiring(type, key, number, change);
        } else if (choice <= 2 && otherIndex != index && !mayExpire(otherIndex)) {
            String move = choice == 1 ? "RENAME " + key + " " + other : "COPY " + key + " " + other + " REPLACE";
            Map<String, Integer> left = Map.of(key, choice == 1 ? ABSENT : number, other, number);
            return command(Requests.transaction(change, move), left, NO_EXPIRY);
        }
        String lines = choice == 3 || choice == 4 ? Requests.transaction(type.replace(key, number, fillers)) : change;
        return command(lines, Map.of(key, number), NO_EXPIRY);
    }

    /** The key expires, or its indexed fields do, or neither. */
    private Command expiring(DocumentType type, String key, int number, String change) {
        long atMillis =
                wallMillis.getAsLong() + (random.nextInt(3) == 0 ? LONG_LIFE_MILLIS : random.nextLong(LIFE_MILLIS_MAX));
        int choice = random.nextInt(4);
        String expiry = "PEXPIREAT " + key + " " + atMillis;
        if (choice == 0) {
            return command(Requests.transaction(change, "PERSIST " + key), Map.of(key, number), NO_EXPIRY);
        } else if (choice == 1 && type == DocumentType.HASH) {
            expiry = "PERSIST " + key + ";H" + expiry + " FIELDS 2 " + DocumentType.NUMBER + " " + DocumentType.TAG;
        }
        return command(Requests.transaction(change, expiry), Map.of(key, number), atMillis);
    }

    /** It drops all indexes too. */
    Command flush() {
        Map<String, Integer> left = new TreeMap<>();
        for (DocumentType type : DocumentType.values()) {
            IntStream.range(0, KEY_COUNT).forEach(index -> left.put(key(type, index), ABSENT));
        }
        return command("FLUSHDB", left, NO_EXPIRY);
    }

    private Command command(String lines, Map<String, Integer> left, long expiryMillis) {
        return new Command(lines, result -> {
            if (result.status() != Result.Status.REFUSED) {
                left.forEach((key, number) -> history.written(key, new Write(result.span(), number, expiryMillis)));
            }
        });
    }

    private int drawIndex() {
        return random.nextInt(random.nextBoolean() ? BUSY_KEY_COUNT : KEY_COUNT);
    }

    private static boolean mayExpire(int index) {
        return index % EXPIRING_ONE_IN == EXPIRING_ONE_IN - 1;
    }

    /** Every other key has a hash tag, which an inode needs. */
    private static String key(DocumentType type, int index) {
        return type.prefix + (index % 2 == 0 ? "{" + index / 8 + "}" : "") + index;
    }
}
