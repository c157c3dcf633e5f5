package io.ringtail.simulation;

import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The two types of keys that {@link SearchClients} write, and the requests for each. A document has a number, and a tag
 * that follows from the number. Pure.
 */
enum DocumentType {
    HASH("h:", "") {
        @Override
        String change(String key, int number, int fillers) {
            return "HSET " + key + " " + NUMBER + " " + number + " " + TAG + " " + tagOf(number)
                    + IntStream.range(0, fillers)
                            .mapToObj(i -> " f" + i + " " + filler(number, fillers))
                            .collect(Collectors.joining());
        }

        @Override
        String replace(String key, int number, int fillers) {
            return "DEL " + key + ";" + change(key, number, fillers);
        }
    },

    JSON("j:", "$.") {
        @Override
        String change(String key, int number, int fillers) {
            return "JSON.MERGE " + key + " $ " + text(number, fillers);
        }

        @Override
        String replace(String key, int number, int fillers) {
            return "JSON.SET " + key + " $ " + text(number, fillers);
        }

        private static String text(int number, int fillers) {
            return "{\"" + NUMBER + "\":" + number
                    + IntStream.range(0, fillers)
                            .mapToObj(i -> ",\"f" + i + "\":\"" + filler(number, fillers) + "\"")
                            .collect(Collectors.joining())
                    + ",\"" + TAG + "\":\"" + tagOf(number) + "\"}";
        }
    };

    static final String NUMBER = "n";
    static final String TAG = "t";
    static final int TAG_COUNT = 3;

    /** Enough for an inode. Documents with more have long fillers too, and so several pages. */
    private static final int SHORT_FILLERS_MAX = 8;

    private static final int FILLERS_MAX = 14;
    private static final int LONG_FILLER_BYTES = 500;

    final String prefix;
    private final String pathStart;

    DocumentType(String prefix, String pathStart) {
        this.prefix = prefix;
        this.pathStart = pathStart;
    }

    /** Sets the number, the tag and some fields that are not indexed. It keeps other fields, or creates the key. */
    abstract String change(String key, int number, int fillers);

    /** The same without keeping other fields. It may be several requests. */
    abstract String replace(String key, int number, int fillers);

    /** The words of {@code FT.CREATE} behind the name. */
    String definition() {
        return "ON " + name() + " PREFIX 1 " + prefix + " SCHEMA " + field(NUMBER, "NUMERIC") + " " + field(TAG, "TAG");
    }

    String field(String name, String type) {
        return pathStart + name + " AS " + name + " " + type;
    }

    static String tagOf(int number) {
        return "t" + number % TAG_COUNT;
    }

    static int drawFillers(RandomGenerator random) {
        return switch (random.nextInt(16)) {
            case 0 -> random.nextInt(SHORT_FILLERS_MAX, FILLERS_MAX);
            case 1, 2, 3 -> random.nextInt(SHORT_FILLERS_MAX);
            default -> 0;
        };
    }

    private static String filler(int number, int fillers) {
        return number + "x".repeat(fillers > SHORT_FILLERS_MAX ? LONG_FILLER_BYTES : 1);
    }
}
