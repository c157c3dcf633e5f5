package io.ringtail.server.command.json;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The commands that set and remove values of any kind. Stateless; a handler is confined to its call's thread. */
final class WriteCommands {
    private static final CommandException NOT_AT_ROOT =
            new CommandException("ERR new objects must be created at the root");

    /** The options {@code NX} and {@code XX}. */
    private enum When {
        ALWAYS,
        ABSENT,
        PRESENT
    }

    /** What a command does to a value that is there. */
    private interface Update {
        void apply(Editor editor, JsonValue match, ParsedJson value);
    }

    private WriteCommands() {}

    static void register(CommandTable table) {
        JsonType.addWrite(table, "json.set", -4, WriteCommands::set)
                .flags(CommandFlag.DENYOOM)
                .docs(
                        "1.0.0",
                        "O(M + N), M bytes replaced and N set",
                        "Sets the values at a path.",
                        "key path value [NX|XX] [FPHA precision]");
        JsonType.addWrite(table, "json.mset", -4, WriteCommands::mset)
                .flags(CommandFlag.DENYOOM)
                .keys(1, -1, 3)
                .docs(
                        "2.6.0",
                        "O(M + N), M bytes replaced and N set",
                        "Sets several values at one moment.",
                        "key path value [key path value ...]");
        JsonType.addWrite(table, "json.merge", 4, WriteCommands::merge)
                .flags(CommandFlag.DENYOOM)
                .docs(
                        "2.6.0",
                        "O(M + N), M bytes replaced and N of the patch",
                        "Applies a merge patch to the values at a path.",
                        "key path value");
        for (String name : List.of("json.del", "json.forget")) {
            JsonType.addWrite(table, name, -2, WriteCommands::delete)
                    .docs("1.0.0", "O(N), N bytes removed", "Removes the values at a path.", "key [path]");
        }
        JsonType.addWrite(table, "json.clear", -2, WriteCommands::clear)
                .docs("2.0.0", "O(N), N bytes removed", "Empties containers, and sets numbers to 0.", "key [path]");
    }

    // ---- setting

    private static void set(Call call) {
        When when = When.ALWAYS;
        FloatPrecision precision = null;
        for (int i = 4; i < call.count(); i++) {
            if (when == When.ALWAYS && (call.is(i, "NX") || call.is(i, "XX"))) {
                when = call.is(i, "NX") ? When.ABSENT : When.PRESENT;
            } else if (call.is(i, "FPHA") && i + 1 < call.count()) {
                precision = precision(call, ++i);
            } else {
                throw CommandException.SYNTAX;
            }
        }
        Query query = Query.changing(call);
        commitAndAnswer(query, put(query, 1, query.value(3, precision), when, Editor::replace), "json.set");
    }

    private static FloatPrecision precision(Call call, int index) {
        return Arrays.stream(FloatPrecision.values())
                .filter(each -> call.is(index, each.name()))
                .findFirst()
                .orElseThrow(() -> new CommandException("ERR invalid FPHA type: use BF16, FP16, FP32 or FP64"));
    }

    private static void merge(Call call) {
        Query query = Query.changing(call);
        commitAndAnswer(query, put(query, 1, query.value(3), When.ALWAYS, Editor::merge), "json.merge");
    }

    private static void commitAndAnswer(Query query, boolean isDone, String event) {
        if (isDone) {
            query.commit(event);
            query.call.reply().ok();
        } else {
            query.call.reply().nullBulk();
        }
    }

    private static void mset(Call call) {
        if (call.count() % 3 != 1) {
            throw CommandException.wrongArity("json.mset");
        }
        Query query = Query.changing(call);
        for (int keyIndex = 1; keyIndex < call.count(); keyIndex += 3) {
            if (!put(query, keyIndex, query.value(keyIndex + 2), When.ALWAYS, Editor::replace)) {
                throw query.noMatch(keyIndex + 1, "");
            }
            query.commit("json.mset");
        }
        call.reply().ok();
    }

    /** Updates the matches of the path behind the key, or else adds the value. Returns false if it did neither. */
    private static boolean put(Query query, int keyIndex, ParsedJson value, When when, Update update) {
        JsonPath path = query.path(keyIndex + 1);
        boolean exists = query.open(keyIndex);
        if (!exists && when != When.PRESENT && !path.isRoot()) {
            throw NOT_AT_ROOT;
        }
        List<JsonValue> matches = query.matches(path);
        boolean isPresent = exists && !matches.isEmpty();
        if (when == (isPresent ? When.ABSENT : When.PRESENT)) {
            return false;
        }
        if (matches.isEmpty()) {
            return addMember(query, path, value);
        }
        Editor editor = query.editor();
        Update chosen = exists ? update : Editor::replace;
        editor.changeAll(matches, match -> chosen.apply(editor, match, value));
        return true;
    }

    /** Only the last name of a path is made, and only if the path can have one match. */
    private static boolean addMember(Query query, JsonPath path, ParsedJson value) {
        if (!path.isSingular()) {
            throw new CommandException("ERR wrong static path: only a path of names and indexes can add a member");
        }
        if (!(path.segments().getLast().selectors().getFirst() instanceof JsonPath.Name name)) {
            throw new CommandException("ERR array index out of range");
        }
        JsonValue parent = query.first(path.parent());
        if (parent == null || parent.kind() != JsonKind.OBJECT) {
            return false;
        }
        Editor editor = query.editor();
        editor.changeAll(List.of(parent), object -> editor.addMember(object, name.quoted(), value));
        return true;
    }

    // ---- removing

    private static void delete(Call call) {
        Query query = Query.changing(call).atMost(3);
        JsonPath path = query.path(2);
        if (!query.open(1)) {
            call.reply().integer(0);
        } else if (path.isRoot()) {
            query.deleteKey();
            commitAndCount(query, 1, "json.del");
        } else {
            JsonPath.Slice range = path.range();
            commitAndCount(
                    query,
                    range == null ? removeMatches(query, path) : removeRange(query, path.parent(), range),
                    "json.del");
        }
    }

    private static long removeMatches(Query query, JsonPath path) {
        List<JsonValue> removed = outermost(query.matches(path), query.budget);
        if (emptiesRoot(query.document(), removed)) {
            query.deleteKey();
        } else {
            Editor editor = query.editor();
            editor.changeAll(removed, editor::remove);
        }
        return removed.size();
    }

    /** Holds no matches in memory, so the range may have any length. */
    private static long removeRange(Query query, JsonPath arrayPath, JsonPath.Slice range) {
        JsonValue match = query.first(arrayPath);
        if (match == null || match.kind() != JsonKind.ARRAY) {
            return 0;
        }
        long count = query.document().count(match);
        long from = range.startIn(count);
        long to = Math.max(from, range.endIn(count));
        if (arrayPath.isRoot() && count > 0 && to - from == count) {
            query.deleteKey();
        } else {
            Editor editor = query.editor();
            editor.changeAll(List.of(match), array -> editor.removeElements(array, from, to));
        }
        return to - from;
    }

    /** @param removed without repetitions, and without values that lie within others */
    private static boolean emptiesRoot(Document document, List<JsonValue> removed) {
        JsonValue parent = removed.isEmpty() ? null : removed.getFirst().parent;
        return parent != null
                && removed.stream().allMatch(value -> value.depth == 1)
                && removed.size() == document.count(parent);
    }

    private static void clear(Call call) {
        Query query = Query.changing(call).atMost(3);
        JsonPath path = query.path(2);
        query.openExisting();
        List<JsonValue> cleared = outermost(query.matches(path), query.budget).stream()
                .filter(match -> match.kind().isContainer()
                        ? query.document().count(match) > 0
                        : match.kind().isNumeric() && JsonNumbers.real(match.text()) != 0)
                .toList();
        Editor editor = query.editor();
        editor.changeAll(cleared, match -> {
            if (match.kind().isContainer()) {
                editor.clear(match);
            } else {
                editor.replace(match, JsonText.ZERO);
            }
        });
        commitAndCount(query, cleared.size(), "json.clear");
    }

    private static void commitAndCount(Query query, long count, String event) {
        if (count > 0) {
            query.commit(event);
        }
        query.call.reply().integer(count);
    }

    private record Place(ByteBuffer key, int start) {
        Place(JsonValue value) {
            this(ByteBuffer.wrap(value.part.key), value.start);
        }
    }

    /** Leaves out repeated matches, and those that lie within others. */
    private static List<JsonValue> outermost(List<JsonValue> matches, Budget budget) {
        if (matches.size() < 2) {
            return matches;
        }
        Map<Place, JsonValue> byPlace = new HashMap<>();
        matches.forEach(match -> byPlace.put(new Place(match), match));
        List<JsonValue> outermost = new ArrayList<>();
        for (JsonValue match : byPlace.values()) {
            budget.spend(match.depth);
            JsonValue around = match.parent;
            while (around != null && !byPlace.containsKey(new Place(around))) {
                around = around.parent;
            }
            if (around == null) {
                outermost.add(match);
            }
        }
        return outermost;
    }
}
