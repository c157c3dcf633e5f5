package io.ringtail.server.command.json;

import io.ringtail.server.command.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes the values of a document. A change of a packed value is made in the copy of its {@link Part}, which is
 * written when all its matches are done. Each method outdates the value that it is given.
 *
 * <p>Made for one command; confined to its thread.
 */
record Editor(JsonEntries entries, Document document, Budget budget) {
    /**
     * Inner values come before those around them, and within a part later values before earlier ones. So no change
     * moves or removes a value that is still to be changed.
     */
    private static final Comparator<JsonValue> INSIDE_OUT = Comparator.<JsonValue>comparingInt(each -> -each.part.depth)
            .thenComparing(each -> each.part.key, Arrays::compareUnsigned)
            .thenComparingInt(each -> -each.start);

    private static final byte[] NOTHING = {};

    /** Has each match changed by the methods below, and writes the changes. Returns the results in matches' order. */
    <R extends @Nullable Object> List<R> change(List<JsonValue> matches, Function<JsonValue, R> change) {
        Integer[] order = new Integer[matches.size()];
        Arrays.setAll(order, i -> i);
        if (order.length > 1) {
            budget.spend((long) Budget.STEPS_OF_ENTRY * order.length);
            Arrays.sort(order, Comparator.comparing(matches::get, INSIDE_OUT));
        }
        List<R> results = new ArrayList<>(Collections.nCopies(order.length, null));
        List<JsonValue> racingArrays = new ArrayList<>(0);
        boolean mayRace = entries.mayRace();
        for (int done = 0; done < order.length; ) {
            // A path may have reached one entry in several ways, each with a copy of its own.
            Part part = matches.get(order[done]).part;
            JsonValue runs = mayRace ? outermostWithRuns(matches.get(order[done])) : null;
            long runChanges = entries.runChangeCount();
            do {
                results.set(order[done], change.apply(matches.get(order[done]).in(part)));
            } while (++done < order.length && Arrays.equals(matches.get(order[done]).part.key, part.key));
            save(part);
            if (runs != null && entries.runChangeCount() > runChanges) {
                racingArrays.add(runs);
            }
        }
        racingArrays.forEach(this::replaceRuns);
        entries.saveCounter();
        return results;
    }

    /** The value itself or an array around it; null if none has runs. */
    private static @Nullable JsonValue outermostWithRuns(JsonValue value) {
        JsonValue outermost = null;
        for (JsonValue each = value; each != null; each = each.parent) {
            outermost = each.hasRuns() ? each : outermost;
        }
        return outermost;
    }

    /**
     * Changes of runs do not merge. So a change that may race writes the array anew, with an entry for each element. The
     * array may have been replaced or removed since it was read.
     */
    private void replaceRuns(JsonValue array) {
        Part part = entries.readAgain(array.part);
        JsonValue present = part == null ? null : JsonValue.of(part, array.parent);
        if (present != null && present.hasRuns()) {
            replace(present, document.text(present));
            save(present.part);
        }
    }

    void changeAll(List<JsonValue> matches, Consumer<JsonValue> change) {
        change(matches, match -> {
            change.accept(match);
            return match;
        });
    }

    boolean hasChanged() {
        return entries.isChanged();
    }

    private void save(Part part) {
        if (part.isChanged) {
            part.isChanged = false;
            entries.write(part);
        }
    }

    // ---- any value

    void replace(JsonValue value, ParsedJson replacement) {
        admit(replacement, value.depth);
        replace(value, replacement.text());
    }

    /** @param text not deeper than the document may be there */
    void replace(JsonValue value, byte[] text) {
        if (value.parent == null) {
            entries.dropBeneathRoot();
        } else if (value.isSpread()) {
            entries.drop(value.id());
        }
        splice(value.part, value.start, value.end, text);
    }

    /** Removes a member or an element. */
    void remove(JsonValue value) {
        if (value.isWholePart()) {
            if (value.isSpread()) {
                entries.drop(value.id());
            }
            entries.remove(value.part);
        } else {
            removePacked(value.part, value.nameStart, value.end);
        }
    }

    /** Removes the children whose text is {@code [start, end)}, and a comma beside them. */
    private void removePacked(Part part, int start, int end) {
        if (part.text[end] == ',') {
            splice(part, start, end + 1, NOTHING);
        } else {
            splice(part, start - (part.text[start - 1] == ',' ? 1 : 0), end, NOTHING);
        }
    }

    /** Empties a container. One with an entry for each child keeps its id, so that what others add meanwhile stays. */
    void clear(JsonValue container) {
        if (container.hasRuns()) {
            replace(container, JsonText.EMPTY_ARRAY);
        } else if (container.isSpread()) {
            entries.drop(container.id());
        } else {
            splice(container.part, container.start + 1, container.end - 1, NOTHING);
        }
    }

    /** Appends to a string. Returns its new size in bytes. */
    long append(JsonValue string, ParsedJson quoted) {
        admit(quoted, string.depth);
        splice(string.part, string.end - 1, string.end, Arrays.copyOfRange(quoted.text(), 1, quoted.text().length));
        return string.in(string.part).string().length;
    }

    private void admit(ParsedJson value, int depth) {
        ParsedJson.checkDepth(depth + value.depth());
        budget.write(value.text().length);
    }

    /** Puts text in the place of {@code [start, end)}. */
    private void splice(Part part, int start, int end, byte[] text) {
        byte[] old = part.text;
        long size = (long) old.length - (end - start) + text.length;
        budget.checkText(size);
        budget.spendOnText(size);
        part.text = end - start == old.length
                ? text
                : new TextBuffer(budget, (int) size)
                        .add(old, 0, start)
                        .add(text)
                        .add(old, end, old.length)
                        .finish();
        part.isChanged = true;
    }

    // ---- objects

    /** Adds a member behind all others. The object has none of that quoted name. */
    void addMember(JsonValue object, byte[] name, ParsedJson value) {
        Call.checkSize("the name of a member", name.length, JsonParser.NAME_SIZE_MAX);
        admit(value, object.depth + 1);
        if (object.isSpread()) {
            entries.addMember(object.id(), name, value.value());
            return;
        }
        TextBuffer added = new TextBuffer(budget, 0);
        if (object.size() > 2) {
            added.add(',');
        }
        splice(
                object.part,
                object.end - 1,
                object.end - 1,
                added.add(name).add(':').add(value.text()).finish());
    }

    /** Applies a merge patch (RFC 7396). */
    void merge(JsonValue target, ParsedJson patch) {
        admit(patch, target.depth);
        merge(target, patch.value());
    }

    /** Goes into spread objects member by member, so that the cost follows the patch. */
    private void merge(JsonValue target, JsonValue patch) {
        if (!target.isSpread() || target.kind() != JsonKind.OBJECT || patch.kind() != JsonKind.OBJECT) {
            replace(target, MergePatch.apply(target.isSpread() ? null : target, patch, budget));
            return;
        }
        for (JsonValue change = patch.firstPacked(); change != null; change = change.nextPacked()) {
            JsonValue member = document.member(target, change.name());
            if (change.kind() == JsonKind.NULL) {
                if (member != null) {
                    remove(member);
                }
            } else if (member == null) {
                entries.addMember(
                        target.id(), change.name(), JsonValue.detached(MergePatch.apply(null, change, budget)));
            } else {
                merge(member, change);
                save(member.part);
            }
        }
    }

    // ---- arrays

    /** Inserts elements so that the first has the given index, which is at most the array's length. */
    void insert(JsonValue array, long index, List<ParsedJson> values) {
        values.forEach(value -> admit(value, array.depth + 1));
        if (!array.isSpread()) {
            insertPacked(array, index, values);
        } else if (array.hasRuns()) {
            entries.spliceRuns(
                    array.id(),
                    index,
                    index,
                    values.stream().map(ParsedJson::value).toList());
        } else if (!entries.insert(entries.children(array.id()), index, values)) {
            // The array is written anew, which gives all its elements short positions.
            replace(array, document.text(array));
            insertPacked(array.in(array.part), index, values);
        }
    }

    private void insertPacked(JsonValue array, long index, List<ParsedJson> values) {
        budget.spendOnText(array.size());
        JsonValue next = array.firstPacked();
        for (long i = 0; i < index && next != null; i++) {
            next = next.nextPacked();
        }
        TextBuffer added = new TextBuffer(budget, 0);
        for (ParsedJson value : values) {
            if (next == null && (index > 0 || added.size() > 0)) {
                added.add(',');
            }
            added.add(value.text());
            if (next != null) {
                added.add(',');
            }
        }
        int at = next == null ? array.end - 1 : next.start;
        splice(array.part, at, at, added.finish());
    }

    /** Removes the elements {@code [from, to)}. */
    void removeElements(JsonValue array, long from, long to) {
        if (from == to) {
            return;
        }
        if (array.hasRuns()) {
            entries.spliceRuns(array.id(), from, to, List.of());
        } else if (array.isSpread()) {
            long first = entries.children(array.id()).from();
            entries.drop(new JsonEntries.Span(array.id(), first + from, first + to));
        } else {
            Document.Elements elements = document.elements(array);
            removePacked(array.part, elements.get(from).start, elements.get(to - 1).end);
        }
    }

    /** Keeps only the elements {@code [from, to)}, of which there is at least one. */
    void keep(JsonValue array, long from, long to) {
        removeElements(array, to, document.count(array));
        removeElements(array.in(array.part), 0, from);
    }
}
