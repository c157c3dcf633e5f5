package io.ringtail.bench.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests one connection sends at once, encoded when it is made: afterwards only the digits of keys change. All
 * requests have the same size. Where the load asks for it they are followed by a {@code WAIT}, so that fewer requests
 * than the whole batch are its last ones. Confined to one thread.
 */
final class RequestBatch {
    private static final int VARYING_OFFSET = 8;
    private static final int[] FOUR_DIGITS = fourDigits();

    private final ByteBuffer buffer;
    private final int requestBytes;
    private final int keyOffset;
    private final int lastKeyOffset;
    private final int pipeline;
    private final int keys;
    private final boolean random;
    private long state;
    private long lastDraw;

    /**
     * @param seed other values and other keys for each connection
     * @param firstKey where keys in turn begin
     */
    RequestBatch(Load load, long seed, int firstKey) {
        keys = load.keys();
        pipeline = load.pipeline();
        byte[] end = load.replicasAwaited() == 0 ? new byte[0] : wait(load.replicasAwaited());
        random = load.order() == Load.KeyOrder.RANDOM;
        state = random ? seed * 0xD1342543DE82EF95L + 1 : firstKey;
        lastDraw = seed;
        String key = load.prefix() + "000000000000";
        String first = request(load, key, 0);
        keyOffset = first.indexOf(key);
        lastKeyOffset = first.lastIndexOf(key);
        requestBytes = first.length();
        buffer = ByteBuffer.allocateDirect(requestBytes * pipeline + end.length);
        buffer.put(first.getBytes(StandardCharsets.US_ASCII));
        for (int i = 1; i < pipeline; i++) {
            buffer.put(request(load, key, i).getBytes(StandardCharsets.US_ASCII));
        }
        buffer.put(end);
        buffer.clear();
    }

    private String request(Load load, String key, int index) {
        List<String> words = new ArrayList<>(List.of(load.command().word(), key));
        String field = "f" + index % Load.FIELDS;
        switch (load.command()) {
            case SET -> words.add(value(load));
            case HSET -> words.addAll(List.of(field, value(load)));
            case HGET -> words.add(field);
            case HSET_ALL -> {
                for (int i = 0; i < Load.FIELDS; i++) {
                    words.addAll(List.of("f" + i, value(load)));
                }
            }
            case MULTI -> {
                return encode(List.of("MULTI")) + encode(words) + encode(List.of("EXPIRE", key, "3600"))
                        + encode(List.of("EXEC"));
            }
            case GET, INCR, HGETALL -> {}
        }
        return encode(words);
    }

    private static String encode(List<String> words) {
        StringBuilder request = new StringBuilder("*" + words.size() + "\r\n");
        for (String word : words) {
            request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return request.toString();
    }

    private String value(Load load) {
        StringBuilder value = new StringBuilder();
        for (int i = 0; i < load.valueBytes(); i++) {
            lastDraw = lastDraw * 6364136223846793005L + 1442695040888963407L;
            value.append((char) ('0' + (lastDraw >>> 58))); // 64 printable characters
        }
        return value.toString();
    }

    /** Until so many replicas have what this connection has written, however long that takes. */
    private static byte[] wait(int replicas) {
        return ("*3\r\n$4\r\nWAIT\r\n$1\r\n" + replicas + "\r\n$1\r\n0\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * The next {@code count} requests, from position to limit.
     *
     * @param step from a key in turn to the next: as many as there are clients who take turns
     */
    ByteBuffer next(int count, int step) {
        buffer.clear();
        int first = pipeline - count;
        for (int i = first; i < pipeline; i++) {
            int number = random ? randomKey() : keyInTurn(step);
            int at = i * requestBytes + keyOffset + VARYING_OFFSET;
            buffer.putInt(at, FOUR_DIGITS[number / 10_000]);
            buffer.putInt(at + 4, FOUR_DIGITS[number % 10_000]);
            if (lastKeyOffset != keyOffset) {
                buffer.putLong(at + lastKeyOffset - keyOffset, buffer.getLong(at));
            }
        }
        return buffer.position(first * requestBytes);
    }

    private int randomKey() {
        state ^= state << 13;
        state ^= state >>> 7;
        state ^= state << 17;
        return (int) (((state >>> 32) * keys) >>> 32);
    }

    private int keyInTurn(int step) {
        int number = (int) (state % keys);
        state += step;
        return number;
    }

    private static int[] fourDigits() {
        int[] digits = new int[10_000];
        for (int i = 0; i < digits.length; i++) {
            digits[i] = ('0' + i / 1000) << 24 | ('0' + i / 100 % 10) << 16 | ('0' + i / 10 % 10) << 8 | ('0' + i % 10);
        }
        return digits;
    }
}
