package io.ringtail.server.command.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reads the values of a document, whether they are packed or spread. Made for one command; confined to its thread. */
record Document(JsonEntries entries, Budget budget) {
    /** What sorting the members of a spread object takes for each. */
    private static final int ORDERED_MEMBER_BYTES = 20;

    /** How {@link #isEqual} compares numbers. */
    enum NumberEquality {
        /** 1 equals 1.0. */
        BY_VALUE,
        BY_TEXT
    }

    JsonValue root() {
        return JsonValue.of(entries.root(), null);
    }

    /** Finds a member of an object by its quoted name. */
    @Nullable
    JsonValue member(JsonValue object, byte[] name) {
        if (!object.isSpread()) {
            budget.spendOnText(object.size());
            return object.packedMember(name);
        }
        Part part = entries.member(object.id(), name, object.depth + 1);
        return part == null ? null : JsonValue.of(part, object);
    }

    /** How many children a container has. */
    long count(JsonValue container) {
        if (container.hasRuns()) {
            return entries.runs(container.id()).count();
        }
        if (container.isSpread()) {
            return entries.children(container.id()).count();
        }
        long count = 0;
        for (JsonValue child = container.firstPacked(); child != null; child = child.nextPacked()) {
            budget.spendOnText(child.size());
            count++;
        }
        return count;
    }

    /** The elements of an array by their indexes. A change of the document outdates them. */
    interface Elements {
        long count();

        JsonValue get(long index);
    }

    Elements elements(JsonValue array) {
        if (array.hasRuns()) {
            return new RunElements(array);
        }
        if (array.isSpread()) {
            return new SpreadElements(entries, entries.children(array.id()), array);
        }
        List<JsonValue> all = new ArrayList<>();
        forEachChild(array, all::add);
        return new PackedElements(all);
    }

    private record SpreadElements(JsonEntries entries, JsonEntries.Span span, JsonValue array) implements Elements {
        @Override
        public long count() {
            return span.count();
        }

        @Override
        public JsonValue get(long index) {
            return JsonValue.of(entries.at(span.from() + index, array.depth + 1), array);
        }
    }

    /** Goes on from the element that was asked for last, so that a scan reads each leaf once. */
    private final class RunElements implements Elements {
        private final JsonValue array;
        private final RunArray runs;
        private @Nullable JsonValue current;
        private long currentIndex;

        RunElements(JsonValue array) {
            this.array = array;
            this.runs = entries.runs(array.id());
        }

        @Override
        public long count() {
            return runs.count();
        }

        @Override
        public JsonValue get(long index) {
            JsonValue element = current;
            if (element == null || index < currentIndex || index >= element.part.endIndex()) {
                boolean isInLeaf = element != null && index < currentIndex && index >= element.part.firstIndex();
                Part leaf = element != null && isInLeaf ? element.part : runs.partAt(index, array.depth + 1);
                budget.spendOnText(leaf.text.length);
                element = JsonValue.firstOf(leaf, array);
                currentIndex = leaf.firstIndex();
            }
            for (; currentIndex < index; currentIndex++) {
                element = Objects.requireNonNull(element.nextPacked());
            }
            budget.spendOnText(element.size());
            current = element;
            return element;
        }
    }

    /** Gives the first element of each leaf of an array with runs. */
    private void forEachLeaf(JsonValue array, Consumer<JsonValue> action) {
        RunArray runs = entries.runs(array.id());
        for (long index = 0; index < runs.count(); ) {
            Part leaf = runs.partAt(index, array.depth + 1);
            action.accept(JsonValue.firstOf(leaf, array));
            index = leaf.endIndex();
        }
    }

    private record PackedElements(List<JsonValue> all) implements Elements {
        @Override
        public long count() {
            return all.size();
        }

        @Override
        public JsonValue get(long index) {
            return all.get((int) index);
        }
    }

    /** Goes over the children of a container in their order. The action must not change the document. */
    void forEachChild(JsonValue container, Consumer<JsonValue> action) {
        if (!container.isSpread()) {
            forEachFrom(container.firstPacked(), action);
            return;
        }
        if (container.hasRuns()) {
            forEachLeaf(container, first -> forEachFrom(first, action));
            return;
        }
        JsonEntries.Span span = entries.children(container.id());
        long orderBytes = JsonEntries.isObject(span.id()) ? ORDERED_MEMBER_BYTES * span.count() : 0;
        budget.hold(orderBytes);
        int[] order = orderBytes == 0 ? null : entries.orderOf(span);
        for (long i = 0; i < span.count(); i++) {
            long rank = span.from() + (order == null ? i : order[(int) i]);
            action.accept(JsonValue.of(entries.at(rank, container.depth + 1), container));
        }
        budget.release(orderBytes);
    }

    private void forEachFrom(@Nullable JsonValue first, Consumer<JsonValue> action) {
        for (JsonValue child = first; child != null; child = child.nextPacked()) {
            budget.spendOnText(child.size());
            action.accept(child);
        }
    }

    byte[] text(JsonValue value) {
        if (!value.isSpread()) {
            return value.text();
        }
        TextBuffer out = new TextBuffer(budget, 0);
        addText(value, out);
        return out.finish();
    }

    void addText(JsonValue value, TextBuffer out) {
        if (!value.isSpread()) {
            budget.spendOnText(value.size());
            value.addTo(out);
            return;
        }
        if (value.hasRuns()) {
            out.add('[');
            forEachLeaf(value, first -> {
                if (first.isWholePart()) {
                    addText(first, out.separate());
                } else {
                    out.separate().add(first.part.text, 1, first.part.text.length - 1);
                }
            });
            out.add(']');
            return;
        }
        boolean isObject = value.kind() == JsonKind.OBJECT;
        out.add(isObject ? '{' : '[');
        forEachChild(value, child -> {
            out.separate();
            if (isObject) {
                out.add(child.name()).add(':');
            }
            addText(child, out);
        });
        out.add(isObject ? '}' : ']');
    }

    /** The bytes of the keys and texts that hold a value, before compression. */
    long storedSize(JsonValue value) {
        long[] size = {value.size()};
        if (value.hasRuns()) {
            forEachLeaf(
                    value,
                    first -> size[0] +=
                            first.part.key.length + (first.isWholePart() ? storedSize(first) : first.part.text.length));
        } else if (value.isSpread()) {
            forEachChild(value, child -> size[0] += child.part.key.length + storedSize(child));
        }
        return size[0];
    }

    /** The order of the members of objects does not count. */
    boolean isEqual(JsonValue left, JsonValue right, NumberEquality numbers) {
        budget.spendOnText(Math.min(left.size(), right.size()));
        JsonKind kind = left.kind();
        if (numbers == NumberEquality.BY_VALUE
                && kind.isNumeric()
                && right.kind().isNumeric()) {
            return JsonNumbers.compare(left.text(), right.text()) == 0;
        }
        if (kind != right.kind()) {
            return false;
        }
        if (!kind.isContainer()) {
            return left.size() == right.size() && left.hasText(right.text());
        }
        if (count(left) != count(right)) {
            return false;
        }
        return kind == JsonKind.ARRAY ? hasEqualElements(left, right, numbers) : hasEqualMembers(left, right, numbers);
    }

    private boolean hasEqualElements(JsonValue left, JsonValue right, NumberEquality numbers) {
        Elements ofLeft = elements(left);
        Elements ofRight = elements(right);
        return LongStream.range(0, ofLeft.count()).allMatch(i -> isEqual(ofLeft.get(i), ofRight.get(i), numbers));
    }

    private boolean hasEqualMembers(JsonValue left, JsonValue right, NumberEquality numbers) {
        boolean[] differs = {false};
        forEachChild(left, child -> {
            JsonValue other = differs[0] ? null : member(right, child.name());
            differs[0] = other == null || !isEqual(child, other, numbers);
        });
        return !differs[0];
    }
}
