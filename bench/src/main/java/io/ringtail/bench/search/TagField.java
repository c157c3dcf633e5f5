package io.ringtail.bench.search;

import java.util.Locale;

/** The tag fields of {@link TaggedDocuments}. The cost of a search depends on how many documents have its tag. */
enum TagField {
    COMMON(1_000),
    RARE(10);

    private final int matches;

    TagField(int matches) {
        this.matches = matches;
    }

    /** How many documents have each tag, at least. */
    int matches() {
        return matches;
    }

    String attribute() {
        return name().toLowerCase(Locale.ROOT);
    }

    String query(String tag) {
        return "@" + attribute() + ":{" + tag + "}";
    }
}
