package io.ringtail.server.command.json;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** The commands that read values of any kind, and objects. Stateless; a handler is confined to its call's thread. */
final class ReadCommands {
    private static final byte[] NOTHING = {};
    private static final int FIRST_CAPACITY = 128;

    private ReadCommands() {}

    static void register(CommandTable table) {
        table.addRead("json.get", -2, ReadCommands::get)
                .docs(
                        "1.0.0",
                        "O(N), N bytes answered",
                        "Answers the values at paths as JSON text.",
                        "key [INDENT indent] [NEWLINE newline] [SPACE space] [FORMAT STRING|EXPAND1|EXPAND] [path"
                                + " [path ...]]");
        table.addRead("json.mget", -3, ReadCommands::mget)
                .flags(CommandFlag.EXCLUSIVE)
                .keys(1, -2, 1)
                .docs(
                        "1.0.0",
                        "O(N), N bytes answered",
                        "Answers the values at one path of several keys.",
                        "key [key ...] path");
        table.addRead("json.type", -2, ReadCommands::type)
                .docs("1.0.0", "O(log N) for each match", "Answers the types of values.", "key [path]");
        table.addRead("json.resp", -2, ReadCommands::resp)
                .docs("1.0.0", "O(N), N values answered", "Answers values as nested replies.", "key [path]");
        table.addRead("json.objkeys", -2, ReadCommands::objkeys)
                .docs("1.0.0", "O(N log N), N members", "Lists the names in objects.", "key [path]");
        table.addRead("json.objlen", -2, ReadCommands::objlen)
                .docs("1.0.0", "O(log N) for each match", "Counts the members of objects.", "key [path]");

        Command debug = table.container("json.debug")
                .docs("1.0.0", "Depends on the subcommand", "About how documents are stored.", "");
        debug.readSubcommand("memory", -3, ReadCommands::memory)
                .docs("1.0.0", "O(N), N bytes of the values", "Answers the bytes that values take.", "key [path]");
        HelpText.addTo(debug);
    }

    // ---- as text

    private static void get(Call call) {
        Query query = Query.reading(call);
        byte[] indent = NOTHING;
        byte[] newline = NOTHING;
        byte[] space = NOTHING;
        ReplyFormat format = ReplyFormat.STRING;
        List<PathArgument> paths = new ArrayList<>(1);
        for (int i = 2; i < call.count(); i++) {
            if (call.is(i, "INDENT")) {
                indent = option(call, ++i);
            } else if (call.is(i, "NEWLINE")) {
                newline = option(call, ++i);
            } else if (call.is(i, "SPACE")) {
                space = option(call, ++i);
            } else if (ReplyFormat.at(call, i, ReplyFormat.STRING) instanceof ReplyFormat chosen) {
                format = chosen;
                i++;
            } else if (!call.is(i, "NOESCAPE")) {
                paths.add(new PathArgument(query, i));
            }
        }
        if (!query.open(1)) {
            call.reply().nullBulk();
            return;
        }
        if (paths.isEmpty()) {
            paths.add(new PathArgument(query, call.count()));
        }
        Indentation indentation = new Indentation(indent, newline, space);
        if (format != ReplyFormat.STRING) {
            answerExpanded(query, paths, format, indentation);
            return;
        }
        TextBuffer text = new TextBuffer(query.budget, FIRST_CAPACITY);
        if (paths.size() > 1) {
            addByPath(query, paths, text);
        } else {
            addMatches(query, paths.getFirst(), paths.getFirst().path.isLegacy(), text);
        }
        answer(call, indentation.apply(text, query.budget));
    }

    /** Answers an array of matches for each path, also for a legacy path. */
    private static void answerExpanded(
            Query query, List<PathArgument> paths, ReplyFormat format, Indentation indentation) {
        query.call.reply().arrayHeader(paths.size());
        paths.forEach(each -> query.answerEach(each.path, match -> format.answer(query, match, indentation)));
    }

    private record PathArgument(JsonPath path, int index) {
        /** About what the objects of a parsed path take for each of its bytes. */
        private static final int PARSED_BYTES = 48;

        PathArgument(Query query, int index) {
            this(query.path(index), index);
            query.budget.hold(
                    index < query.call.count()
                            ? PARSED_BYTES * query.call.request().size(index)
                            : 0);
        }
    }

    private static byte[] option(Call call, int index) {
        if (index == call.count()) {
            throw CommandException.SYNTAX;
        }
        return call.bytes(index);
    }

    /** Adds an object with a member for each path. One path with a {@code $} has all of them answer arrays. */
    private static void addByPath(Query query, List<PathArgument> paths, TextBuffer text) {
        boolean areLegacy = paths.stream().allMatch(each -> each.path.isLegacy());
        Set<ByteBuffer> added = new HashSet<>();
        text.add('{');
        for (PathArgument each : paths) {
            byte[] name = query.call.bytes(each.index);
            if (added.add(ByteBuffer.wrap(name))) {
                addMatches(
                        query,
                        each,
                        areLegacy,
                        JsonText.quote(name, text.separate()).add(':'));
            }
        }
        text.add('}');
    }

    private static void addMatches(Query query, PathArgument argument, boolean isFirstOnly, TextBuffer text) {
        if (isFirstOnly) {
            query.document().addText(query.requireFirst(argument.path, argument.index), text);
        } else {
            addAllMatches(query, argument.path, text);
        }
    }

    private static void addAllMatches(Query query, JsonPath path, TextBuffer text) {
        text.add('[');
        query.forEachMatch(path, match -> query.document().addText(match, text.separate()));
        text.add(']');
    }

    private static void answer(Call call, TextBuffer text) {
        call.checkReplySize(text.size());
        call.reply().bulk(text.array(), 0, text.size());
    }

    private static void mget(Call call) {
        Query query = Query.reading(call);
        int pathIndex = call.count() - 1;
        JsonPath path = query.path(pathIndex);
        call.reply().arrayHeader(pathIndex - 1);
        for (int keyIndex = 1; keyIndex < pathIndex; keyIndex++) {
            TextBuffer text = new TextBuffer(query.budget, FIRST_CAPACITY);
            boolean exists = query.openIfDocument(keyIndex);
            if (exists && !path.isLegacy()) {
                addAllMatches(query, path, text);
            } else if (exists && query.first(path) instanceof JsonValue first) {
                query.document().addText(first, text);
            }
            if (text.size() == 0) {
                call.reply().nullBulk();
            } else {
                answer(call, text);
            }
        }
    }

    // ---- as replies

    private static void type(Call call) {
        Query query = Query.reading(call).atMost(3);
        JsonPath path = query.path(2);
        boolean exists = query.open(1);
        ReplyWriter reply = call.reply();
        if (reply.protocolVersion() == 3) {
            reply.arrayHeader(1);
        }
        if (exists && !path.isLegacy()) {
            query.answerEach(path, match -> reply.bulk(match.kind().title()));
        } else if (exists && query.first(path) instanceof JsonValue first) {
            reply.bulk(first.kind().title());
        } else {
            reply.nullBulk();
        }
    }

    private static void resp(Call call) {
        Query query = Query.reading(call).atMost(3);
        JsonPath path = query.path(2);
        if (!query.open(1)) {
            call.reply().nullBulk();
        } else if (path.isLegacy()) {
            answerNested(query, query.requireFirst(path, 2));
        } else {
            query.answerEach(path, match -> answerNested(query, match));
        }
    }

    private static void answerNested(Query query, JsonValue value) {
        ReplyWriter reply = query.call.reply();
        query.budget.spendOnText(value.size());
        switch (value.kind()) {
            case NULL -> reply.nullBulk();
            case BOOLEAN -> reply.simpleString(value.hasText(JsonText.TRUE) ? "true" : "false");
            case INTEGER, NUMBER -> ScalarCommands.answerNumber(reply, value.text());
            case STRING -> reply.bulk(value.string());
            case ARRAY -> {
                reply.arrayHeader(Math.toIntExact(1 + query.document().count(value)));
                reply.simpleString("[");
                query.document().forEachChild(value, element -> answerNested(query, element));
            }
            case OBJECT -> {
                reply.arrayHeader(Math.toIntExact(1 + 2 * query.document().count(value)));
                reply.simpleString("{");
                query.document().forEachChild(value, member -> {
                    reply.bulk(JsonText.unquote(member.name()));
                    answerNested(query, member);
                });
            }
        }
    }

    private static void memory(Call call) {
        Query query = Query.reading(call).atMost(4);
        JsonPath path = query.path(3);
        boolean exists = query.open(2);
        if (path.isLegacy()) {
            call.reply().integer(exists ? query.document().storedSize(query.requireFirst(path, 3)) : 0);
        } else if (exists) {
            query.answerEach(
                    path, match -> call.reply().integer(query.document().storedSize(match)));
        } else {
            call.reply().arrayHeader(0);
        }
    }

    // ---- objects

    private static void objlen(Call call) {
        Query query = Query.reading(call);
        answerLengths(query, JsonKind.OBJECT, object -> query.document().count(object));
    }

    private static void objkeys(Call call) {
        Query query = Query.reading(call);
        answerForKind(query, JsonKind.OBJECT, object -> {
            call.reply().arrayHeader(Math.toIntExact(query.document().count(object)));
            query.document().forEachChild(object, member -> call.reply().bulk(JsonText.unquote(member.name())));
        });
    }

    /** {@code JSON.STRLEN}, {@code JSON.ARRLEN} and {@code JSON.OBJLEN}. */
    static void answerLengths(Query query, JsonKind kind, ToLongFunction<JsonValue> length) {
        answerForKind(query, kind, match -> query.call.reply().integer(length.applyAsLong(match)));
    }

    /** A legacy path without a match is an error for strings and arrays, but not for objects. */
    private static void answerForKind(Query query, JsonKind kind, Consumer<JsonValue> answer) {
        JsonPath path = query.atMost(3).path(2);
        if (!path.isLegacy()) {
            query.openExisting();
            query.answerEach(path, kind, answer);
        } else if (!query.open(1)) {
            query.call.reply().nullBulk();
        } else if (query.first(path) instanceof JsonValue first) {
            Query.answerOne(first, kind, answer);
        } else if (kind == JsonKind.OBJECT) {
            query.call.reply().nullBulk();
        } else {
            throw query.noMatch(2, "");
        }
    }
}
