package io.ringtail.search.expression;

import io.ringtail.search.content.JsonSlice;
import java.util.List;

/** Turns the matches of a JSON path into a value. The text comes from the store, so it is valid JSON. Pure. */
public final class JsonMatches {
    private JsonMatches() {}

    /**
     * The first element of a JSON array. As in Redis, a boolean becomes 1 or 0, and an array or an object stays JSON
     * text. The property is missing if the array is empty.
     */
    public static Datum first(byte[] matches) {
        List<JsonSlice> first = JsonSlice.of(matches).elements(1);
        if (first.isEmpty()) {
            return Datum.Absent.MISSING;
        }
        JsonSlice match = first.getFirst();
        return switch (match.kind()) {
            case NULL -> Datum.Absent.NULL;
            case BOOLEAN -> Datum.of(match.isTrue());
            case NUMBER -> Datum.of(NumberSpelling.parse(matches, match.from(), match.to()));
            case STRING, ARRAY, OBJECT -> Datum.of(match.bytes());
        };
    }
}
