package io.ringtail.server.command.json;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.json.Change.Target;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The commands on arrays. Stateless; a handler is confined to its call's thread. */
final class ArrayCommands {
    /** What is popped from an empty array. No JSON text is empty. */
    private static final byte[] NOTHING = {};

    private ArrayCommands() {}

    static void register(CommandTable table) {
        JsonType.addWrite(table, "json.arrappend", -4, ArrayCommands::append)
                .flags(CommandFlag.DENYOOM)
                .docs(
                        "1.0.0",
                        "O(log N) for each value",
                        "Adds values at the end of arrays.",
                        "key path value [value ...]");
        JsonType.addWrite(table, "json.arrinsert", -5, ArrayCommands::insert)
                .flags(CommandFlag.DENYOOM)
                .docs(
                        "1.0.0",
                        "O(log N) for each value",
                        "Inserts values into arrays.",
                        "key path index value [value ...]");
        JsonType.addWrite(table, "json.arrpop", -2, ArrayCommands::pop)
                .docs(
                        "1.0.0",
                        "O(log N) for each match",
                        "Takes an element out of arrays.",
                        "key [FORMAT STRINGS|EXPAND1|EXPAND] [path [index]]");
        JsonType.addWrite(table, "json.arrtrim", 5, ArrayCommands::trim)
                .docs("1.0.0", "O(N), N elements removed", "Keeps only a stretch of arrays.", "key path start stop");
        table.addRead("json.arrlen", -2, ArrayCommands::length)
                .docs("1.0.0", "O(log N) for each match", "Counts the elements of arrays.", "key [path]");
        table.addRead("json.arrindex", -4, ArrayCommands::index)
                .docs(
                        "1.0.0",
                        "O(N), N elements",
                        "Finds where a value first stands in arrays.",
                        "key path value [start [stop]]");
    }

    private static long fromStart(long index, long count) {
        return index < 0 ? count + index : index;
    }

    /** An index beyond an end means the element at that end. The array has at least one. */
    private static long nearest(long index, long count) {
        return Math.clamp(fromStart(index, count), 0, count - 1);
    }

    private static void append(Call call) {
        insert(Query.changing(call), 3, "json.arrappend", count -> count);
    }

    private static void insert(Call call) {
        long index = call.integer(3);
        insert(Query.changing(call), 4, "json.arrinsert", count -> fromStart(index, count));
    }

    private static void insert(Query query, int firstValue, String event, LongUnaryOperator indexByCount) {
        Change change = new Change(query, 2);
        List<ParsedJson> values = IntStream.range(firstValue, query.call.count())
                .mapToObj(query::value)
                .toList();
        change.applyAndAnswer(Target.ARRAY, event, (editor, array) -> {
            long count = query.document().count(array);
            long index = indexByCount.applyAsLong(count);
            if (index < 0 || index > count) {
                throw new CommandException("ERR index out of bounds");
            }
            editor.insert(array, index, values);
            return count + values.size();
        });
    }

    private static void pop(Call call) {
        ReplyFormat format = ReplyFormat.at(call, 2, ReplyFormat.STRINGS);
        int pathIndex = format == null ? 2 : 4;
        Query query = Query.changing(call).atMost(pathIndex + 2);
        Change change = new Change(query, pathIndex);
        long index = call.count() > pathIndex + 1 ? call.integer(pathIndex + 1) : -1;
        List<byte @Nullable []> popped = change.apply(Target.ARRAY, "json.arrpop", (editor, array) -> {
            Document.Elements elements = query.document().elements(array);
            if (elements.count() == 0) {
                return NOTHING;
            }
            long at = nearest(index, elements.count());
            byte[] text = query.document().text(elements.get(at));
            query.budget.hold(text.length);
            editor.removeElements(array, at, at + 1);
            return text;
        });
        BiConsumer<ReplyWriter, byte[]> answer = (reply, text) -> {
            if (text.length == 0) {
                reply.nullBulk();
            } else if (format == null) {
                reply.bulk(text);
            } else {
                format.answer(query, JsonValue.detached(text), Indentation.NONE);
            }
        };
        if (format == null || format == ReplyFormat.STRINGS) {
            change.answer(Target.ARRAY, popped, answer);
        } else {
            change.answerAll(popped, answer);
        }
    }

    private static void trim(Call call) {
        Query query = Query.changing(call);
        long start = call.integer(3);
        long stop = call.integer(4);
        new Change(query, 2).applyAndAnswer(Target.ARRAY, "json.arrtrim", (editor, array) -> {
            long count = query.document().count(array);
            long from = Math.max(0, fromStart(start, count));
            long to = count == 0 ? 0 : nearest(stop, count) + 1;
            long kept = Math.max(0, to - from);
            if (kept == 0 && count > 0) {
                editor.clear(array);
            } else if (kept < count) {
                editor.keep(array, from, to);
            }
            return kept;
        });
    }

    private static void length(Call call) {
        Query query = Query.reading(call);
        ReadCommands.answerLengths(
                query, JsonKind.ARRAY, array -> query.document().count(array));
    }

    private static void index(Call call) {
        Query query = Query.reading(call).atMost(6);
        JsonPath path = query.path(2);
        JsonValue sought = query.value(3).value();
        long start = call.count() > 4 ? call.integer(4) : 0;
        long stop = call.count() > 5 ? call.integer(5) : 0;
        Consumer<JsonValue> answer =
                array -> call.reply().integer(indexOf(query.document(), array, sought, start, stop));
        query.openExisting();
        if (path.isLegacy()) {
            Query.answerOne(query.requireFirst(path, 2), JsonKind.ARRAY, answer);
        } else {
            query.answerEach(path, JsonKind.ARRAY, answer);
        }
    }

    /** @param stop exclusive; 0 for the end */
    private static long indexOf(Document document, JsonValue array, JsonValue sought, long start, long stop) {
        Document.Elements elements = document.elements(array);
        long count = elements.count();
        long end = stop == 0 ? count : Math.min(count, fromStart(stop, count));
        for (long at = count == 0 ? 0 : nearest(start, count); at < end; at++) {
            if (document.isEqual(elements.get(at), sought, Document.NumberEquality.BY_TEXT)) {
                return at;
            }
        }
        return -1;
    }
}
