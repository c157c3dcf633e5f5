package io.ringtail.search.document;

import io.ringtail.search.schema.SchemaField;

/** A value that its field cannot index. It keeps the whole key out of the index, and the message says why. */
public final class UnfitValueException extends Exception {
    UnfitValueException(String reason) {
        super(reason, null, false, false);
    }

    UnfitValueException(SchemaField field, String problem) {
        this("Invalid " + field.type().keyword() + " value of field `" + field.name() + "`: " + problem);
    }
}
