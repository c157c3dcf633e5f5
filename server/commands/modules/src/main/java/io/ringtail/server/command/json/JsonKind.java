package io.ringtail.server.command.json;

import java.util.Locale;

/** The types of JSON values. Integers are kept apart from other numbers. */
enum JsonKind {
    NULL,
    BOOLEAN,
    INTEGER,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT;

    private final String title = name().toLowerCase(Locale.ROOT);

    /** What {@code JSON.TYPE} answers. */
    String title() {
        return title;
    }

    boolean isContainer() {
        return this == ARRAY || this == OBJECT;
    }

    boolean isNumeric() {
        return this == INTEGER || this == NUMBER;
    }
}
