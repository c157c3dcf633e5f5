package io.ringtail.server.command.json;

import io.ringtail.protocol.ReplyWriter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the commands on numbers, strings, booleans and arrays share: each changes the matches that are of its kind, and
 * has a result for each. Made for one command; confined to its thread.
 */
final class Change {
    /** The kinds that a command changes, and how an error names them. */
    enum Target {
        NUMBER("does not contain a number"),
        STRING("not a string"),
        BOOLEAN("not a bool"),
        ARRAY("not an array");

        private final String otherwise;

        Target(String otherwise) {
            this.otherwise = otherwise;
        }

        private boolean has(JsonKind kind) {
            return switch (this) {
                case NUMBER -> kind.isNumeric();
                case STRING -> kind == JsonKind.STRING;
                case BOOLEAN -> kind == JsonKind.BOOLEAN;
                case ARRAY -> kind == JsonKind.ARRAY;
            };
        }
    }

    private final Query query;
    private final JsonPath path;
    private final int pathIndex;

    /** @param pathIndex beyond the arguments for the root */
    Change(Query query, int pathIndex) {
        this.query = query;
        this.path = query.path(pathIndex);
        this.pathIndex = pathIndex;
    }

    boolean isLegacy() {
        return path.isLegacy();
    }

    /** Changes and commits. Returns a result for each match, and null for a match of another kind. */
    <R> List<@Nullable R> apply(Target target, String event, BiFunction<Editor, JsonValue, R> change) {
        query.openExisting();
        Editor editor = query.editor();
        List<@Nullable R> results = editor.<@Nullable R>change(
                query.matches(path), match -> target.has(match.kind()) ? change.apply(editor, match) : null);
        if (editor.hasChanged()) {
            query.commit(event);
        }
        return results;
    }

    /** What a legacy path answers: the last result. */
    <R> R last(Target target, List<@Nullable R> results) {
        for (R result : results.reversed()) {
            if (result != null) {
                return result;
            }
        }
        throw query.noMatch(pathIndex, " or " + target.otherwise);
    }

    <R> void answer(Target target, List<@Nullable R> results, BiConsumer<ReplyWriter, R> answer) {
        if (isLegacy()) {
            answer.accept(query.call.reply(), last(target, results));
        } else {
            answerAll(results, answer);
        }
    }

    <R> void answerAll(List<@Nullable R> results, BiConsumer<ReplyWriter, R> answer) {
        ReplyWriter reply = query.call.reply();
        reply.arrayHeader(results.size());
        for (R result : results) {
            if (result == null) {
                reply.nullBulk();
            } else {
                answer.accept(reply, result);
            }
        }
    }

    /** For a command whose results are lengths. */
    void applyAndAnswer(Target target, String event, BiFunction<Editor, JsonValue, Long> change) {
        answer(target, apply(target, event, change), ReplyWriter::integer);
    }
}
