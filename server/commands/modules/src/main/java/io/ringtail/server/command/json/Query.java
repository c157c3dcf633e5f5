package io.ringtail.server.command.json;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One command's work on documents: it parses the arguments, opens a key, finds the matches of a path, and answers in
 * the form of the path's dialect. Made for one command; confined to its thread.
 */
final class Query {
    static final CommandException NO_KEY =
            new CommandException("ERR could not perform this operation on a key that doesn't exist");

    /** About what the objects of a match take, without its text. */
    private static final int MATCH_BYTES = 96;

    final Call call;
    final Budget budget;

    private final OpenTree.Purpose purpose;
    private final OpenJson tree;

    private record Opened(int keyIndex, JsonEntries entries, Document document) {}

    private @Nullable Opened opened;
    private long replyBytes;

    private Query(Call call, OpenTree.Purpose purpose, Runnable takeLong) {
        this.call = call;
        this.purpose = purpose;
        this.budget = new Budget(call.limits().scratchSizeMax(), takeLong);
        this.tree = JsonType.TYPE.tree(call);
    }

    static Query reading(Call call) {
        return new Query(call, OpenTree.Purpose.READ, JsonType.TYPE.tree(call)::takeLongToRead);
    }

    static Query changing(Call call) {
        return new Query(call, OpenTree.Purpose.CHANGE, call.data().bulk()::takeLong);
    }

    // ---- arguments

    /** Refuses a command of more than so many arguments, its name included. */
    Query atMost(int count) {
        if (call.count() > count) {
            throw CommandException.wrongArity(call.text(0).toLowerCase(Locale.ROOT));
        }
        return this;
    }

    /** The root if the command has no such argument. */
    JsonPath path(int index) {
        Request request = call.request();
        return index < request.count()
                ? PathParser.parse(request.array(), request.offset(index), request.size(index), budget)
                : JsonPath.LEGACY_ROOT;
    }

    ParsedJson value(int index) {
        return value(index, null);
    }

    ParsedJson value(int index, @Nullable FloatPrecision precision) {
        Request request = call.request();
        return JsonParser.parse(request.array(), request.offset(index), request.size(index), precision, budget);
    }

    // ---- the document

    /** Returns false if the key holds nothing. The document is then a null that a change may replace. */
    boolean open(int keyIndex) {
        boolean exists = call.open(tree, keyIndex, purpose);
        begin(keyIndex);
        return exists;
    }

    /** Returns false also for a key of another type. */
    boolean openIfDocument(int keyIndex) {
        boolean exists = tree.open(call.key(keyIndex), purpose) == OpenCollection.Found.COLLECTION;
        begin(keyIndex);
        return exists;
    }

    void openExisting() {
        if (!open(1)) {
            throw NO_KEY;
        }
    }

    private void begin(int keyIndex) {
        JsonEntries entries = tree.entries(budget);
        opened = new Opened(keyIndex, entries, new Document(entries, budget));
    }

    private Opened opened() {
        return Objects.requireNonNull(opened);
    }

    Document document() {
        return opened().document;
    }

    Editor editor() {
        return new Editor(opened().entries, document(), budget);
    }

    /** Makes the changes count, and names them for keyspace notifications. */
    void commit(String event) {
        tree.commit();
        call.changed(event, opened().keyIndex);
    }

    void deleteKey() {
        tree.removeAll();
    }

    // ---- matches

    /** Keeps none of the matches in memory. */
    void forEachMatch(JsonPath path, Consumer<JsonValue> action) {
        new PathWalk(document(), budget).forEachMatch(path, action);
    }

    List<JsonValue> matches(JsonPath path) {
        List<JsonValue> matches = new ArrayList<>(1);
        forEachMatch(path, match -> {
            // The size of the first part is bounded already, and so a document with one huge string can be changed.
            boolean holdsPart = !matches.isEmpty() && matches.getLast().part != match.part;
            budget.hold(MATCH_BYTES + (holdsPart ? match.part.key.length + match.part.text.length : 0));
            matches.add(match);
        });
        return matches;
    }

    /** What a legacy path reads; null if it matches nothing. */
    @Nullable
    JsonValue first(JsonPath path) {
        JsonValue[] first = {null};
        forEachMatch(path, match -> first[0] = first[0] == null ? match : first[0]);
        return first[0];
    }

    /** @param index of the path among the arguments */
    JsonValue requireFirst(JsonPath path, int index) {
        JsonValue first = first(path);
        if (first == null) {
            throw noMatch(index, "");
        }
        return first;
    }

    CommandException noMatch(int pathIndex, String more) {
        String path = pathIndex < call.count() ? call.quoted(pathIndex) : ".";
        return new CommandException("ERR Path '" + path + "' does not exist" + more);
    }

    // ---- replies

    /** Counts a piece of a reply of many values. Paths may select the same values again and again. */
    void countReply(int bytes) {
        replyBytes += bytes;
        budget.checkText(replyBytes);
        call.checkReplySize(bytes);
    }

    /** Answers an array with an element for each match, which is a null if the match is of another kind. */
    void answerEach(JsonPath path, JsonKind kind, Consumer<JsonValue> answer) {
        answerEach(path, match -> {
            if (match.kind() == kind) {
                answer.accept(match);
            } else {
                call.reply().nullBulk();
            }
        });
    }

    void answerEach(JsonPath path, Consumer<JsonValue> answer) {
        List<JsonValue> matches = matches(path);
        call.reply().arrayHeader(matches.size());
        matches.forEach(answer);
    }

    /** Answers for a match of a legacy path, which has to be of the kind. */
    static void answerOne(JsonValue match, JsonKind kind, Consumer<JsonValue> answer) {
        if (match.kind() != kind) {
            throw new CommandException("WRONGTYPE wrong type of path value - expected " + kind.title() + " but found "
                    + match.kind().title());
        }
        answer.accept(match);
    }
}
