package io.ringtail.search.content;

import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One JSON value in {@code [from, to)} of a text. The text comes from the store, so it is valid JSON, and a value is
 * found without being parsed. Numbers thus keep their digits. Immutable.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record JsonSlice(byte[] text, int from, int to) {
    public enum Kind {
        NULL,
        BOOLEAN,
        NUMBER,
        STRING,
        ARRAY,
        OBJECT
    }

    public static JsonSlice of(byte[] text) {
        return new JsonSlice(text, 0, text.length);
    }

    public Kind kind() {
        return switch (text[from]) {
            case 'n' -> Kind.NULL;
            case 't', 'f' -> Kind.BOOLEAN;
            case '"' -> Kind.STRING;
            case '[' -> Kind.ARRAY;
            case '{' -> Kind.OBJECT;
            default -> Kind.NUMBER;
        };
    }

    public boolean isTrue() {
        return text[from] == 't';
    }

    /** The first elements of this array. */
    public List<JsonSlice> elements(int countMax) {
        List<JsonSlice> elements = new ArrayList<>();
        int offset = from + 1;
        while (offset < to - 1 && elements.size() < countMax) {
            int comma = endOfElement(offset);
            int end = comma;
            while (offset < end && text[offset] <= ' ' && text[offset] >= 0) {
                offset++;
            }
            while (offset < end && text[end - 1] <= ' ' && text[end - 1] >= 0) {
                end--;
            }
            if (offset < end) {
                elements.add(new JsonSlice(text, offset, end));
            }
            offset = comma + 1;
        }
        return elements;
    }

    /** The characters of a string in UTF-8, and of any other value its JSON text. */
    public byte[] bytes() {
        if (kind() != Kind.STRING) {
            return Arrays.copyOfRange(text, from, to);
        }
        for (int offset = from; offset < to; offset++) {
            if (text[offset] == '\\') {
                String quoted = new String(text, from, to - from, StandardCharsets.UTF_8);
                return JsonParser.parseString(quoted).getAsString().getBytes(StandardCharsets.UTF_8);
            }
        }
        return Arrays.copyOfRange(text, from + 1, to - 1);
    }

    private int endOfElement(int start) {
        int depth = 0;
        boolean isInString = false;
        for (int offset = start; offset < to - 1; offset++) {
            byte next = text[offset];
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
        return to - 1;
    }
}
