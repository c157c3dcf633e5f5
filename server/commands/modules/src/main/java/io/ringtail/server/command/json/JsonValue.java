package io.ringtail.server.command.json;

import io.ringtail.engine.tree.EntryBytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One value of a document: the stretch {@code [start, end)} of the text of a {@link Part}. A change of the part
 * outdates it. Made for one command; confined to its thread.
 */
final class JsonValue {
    private static final byte[] NO_KEY = {};

    final Part part;
    final @Nullable JsonValue parent;

    /** How many containers lie around it. */
    final int depth;

    /** Where its name begins if it is a member of a packed object; else the same as {@link #start}. */
    final int nameStart;

    final int start;
    final int end;

    private JsonValue(Part part, @Nullable JsonValue parent, int nameStart, int start) {
        this.part = part;
        this.parent = parent;
        this.depth = parent == null ? 0 : parent.depth + 1;
        this.nameStart = nameStart;
        this.start = start;
        this.end = start == 0 ? part.text.length : JsonText.end(part.text, start);
    }

    /** The value that is all of a part. */
    static JsonValue of(Part part, @Nullable JsonValue parent) {
        return new JsonValue(part, parent, 0, 0);
    }

    /** The first element in a leaf of a {@link RunArray}. */
    static JsonValue firstOf(Part leaf, JsonValue array) {
        int start = leaf.isRun() ? 1 : 0;
        return new JsonValue(leaf, array, start, start);
    }

    /** A value that belongs to no document. */
    static JsonValue detached(byte[] text) {
        return of(new Part(NO_KEY, 0, 0, text), null);
    }

    /** The value at the same place of a copy of its part, in which nothing before this value has changed. */
    JsonValue in(Part copy) {
        return new JsonValue(copy, parent, nameStart, start);
    }

    JsonKind kind() {
        if (isSpread()) {
            return JsonEntries.isObject(id()) ? JsonKind.OBJECT : JsonKind.ARRAY;
        }
        return JsonText.kind(part.text, start, end);
    }

    boolean isWholePart() {
        return start == 0;
    }

    /** Whether it is a container whose children have entries of their own. All other values are <i>packed</i>. */
    boolean isSpread() {
        return part.text[start] == JsonEntries.REFERENCE;
    }

    /** Whether it is a spread array whose elements are in a {@link RunArray}. */
    boolean hasRuns() {
        return isSpread() && JsonEntries.hasRuns(id());
    }

    /** Of a spread container. */
    long id() {
        return EntryBytes.longAt(part.text, 1);
    }

    /** The quoted name of a member. */
    byte[] name() {
        return isWholePart() ? JsonEntries.suffixOf(part.key) : Arrays.copyOfRange(part.text, nameStart, start - 1);
    }

    // ---- of packed values

    int size() {
        return end - start;
    }

    byte[] text() {
        return isWholePart() ? part.text : Arrays.copyOfRange(part.text, start, end);
    }

    boolean hasText(byte[] text) {
        return Arrays.equals(part.text, start, end, text, 0, text.length);
    }

    void addTo(TextBuffer out) {
        out.add(part.text, start, end);
    }

    /** The UTF-8 of a string. */
    byte[] string() {
        return JsonText.unquote(part.text, start, end);
    }

    /** The code points of a string. */
    int characterCount() {
        int count = 0;
        for (byte each : string()) {
            count += (each & 0xC0) == 0x80 ? 0 : 1;
        }
        return count;
    }

    /** The first child of a container; null if it is empty. */
    @Nullable
    JsonValue firstPacked() {
        return size() == 2 ? null : childAt(this, start + 1, part.text[start] == '{');
    }

    /** The next child of the same container in the same part; null behind the last. */
    @Nullable
    JsonValue nextPacked() {
        return !isWholePart() && part.text[end] == ',' ? childAt(parent, end + 1, nameStart != start) : null;
    }

    List<JsonValue> packedChildren() {
        List<JsonValue> children = new ArrayList<>();
        for (JsonValue child = firstPacked(); child != null; child = child.nextPacked()) {
            children.add(child);
        }
        return children;
    }

    private JsonValue childAt(@Nullable JsonValue container, int at, boolean hasName) {
        return new JsonValue(part, container, at, hasName ? JsonText.stringEnd(part.text, at) + 1 : at);
    }

    /** Finds a member of an object by its quoted name. Makes no objects for the members before it. */
    @Nullable
    JsonValue packedMember(byte[] name) {
        byte[] text = part.text;
        for (int at = start + 1; at < end - 1; ) {
            int nameEnd = JsonText.stringEnd(text, at);
            if (nameEnd - at == name.length && Arrays.equals(text, at, nameEnd, name, 0, name.length)) {
                return new JsonValue(part, this, at, nameEnd + 1);
            }
            at = JsonText.end(text, nameEnd + 1) + 1;
        }
        return null;
    }
}
