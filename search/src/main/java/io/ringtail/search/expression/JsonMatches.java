package io.ringtail.search.expression;

import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Turns the matches of a JSON path into a value. The text comes from the store, so it is valid JSON. Pure. */
public final class JsonMatches {
    private JsonMatches() {}

    /**
     * The first element of a JSON array. As in Redis, a boolean becomes 1 or 0, and an array or an object stays JSON
     * text. The property is missing if the array is empty.
     */
    public static Datum first(byte[] matches) {
        int from = 1;
        int to = endOfFirst(matches);
        while (from < to && Character.isWhitespace(matches[from])) {
            from++;
        }
        while (from < to && Character.isWhitespace(matches[to - 1])) {
            to--;
        }
        if (from >= to) {
            return Datum.Absent.MISSING;
        }
        return switch (matches[from]) {
            case 'n' -> Datum.Absent.NULL;
            case 't', 'f' -> Datum.of(matches[from] == 't');
            case '[', '{' -> Datum.of(Arrays.copyOfRange(matches, from, to));
            case '"' -> Datum.of(unquote(matches, from, to));
            default -> Datum.of(NumberSpelling.parse(matches, from, to));
        };
    }

    private static int endOfFirst(byte[] matches) {
        int depth = 0;
        boolean isInString = false;
        for (int offset = 1; offset < matches.length - 1; offset++) {
            byte next = matches[offset];
            if (isInString && next == '\\') {
                offset++;
            } else if (next == '"') {
                isInString = !isInString;
            } else if (!isInString) {
                if (next == ',' && depth == 0) {
                    return offset;
                }
                depth += next == '[' || next == '{' ? 1 : next == ']' || next == '}' ? -1 : 0;
            }
        }
        return matches.length - 1;
    }

    private static byte[] unquote(byte[] json, int from, int to) {
        for (int offset = from; offset < to; offset++) {
            if (json[offset] == '\\') {
                String quoted = new String(json, from, to - from, StandardCharsets.UTF_8);
                return JsonParser.parseString(quoted).getAsString().getBytes(StandardCharsets.UTF_8);
            }
        }
        return Arrays.copyOfRange(json, from + 1, to - 1);
    }
}
