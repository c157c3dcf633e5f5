package io.ringtail.server.command.service;

import io.ringtail.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A map in a reply: names with their {@linkplain ReplyValues values}, in the order in which they were added. The map
 * counts its fields itself, so its header is never wrong. Confined to one thread.
 */
public final class Fields {
    private record Field(Object name, @Nullable Object value) {}

    private final List<Field> fields = new ArrayList<>();

    public Fields add(Object name, @Nullable Object value) {
        fields.add(new Field(name, value));
        return this;
    }

    public void writeTo(ReplyWriter reply) {
        reply.mapHeader(fields.size());
        for (Field field : fields) {
            ReplyValues.write(reply, field.name);
            ReplyValues.write(reply, field.value);
        }
    }

    /** A map of texts, numbers and booleans, as a client of RESP2 reads it. */
    public Map<String, String> asTexts() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Field field : fields) {
            Object value = field.value instanceof Boolean isSo ? Integer.valueOf(isSo ? 1 : 0) : field.value;
            texts.put(field.name.toString(), String.valueOf(value));
        }
        return texts;
    }
}
