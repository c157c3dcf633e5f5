package io.ringtail.server.search.command;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.service.ReplyValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code FT.SUG*} commands. A list of suggestions is a key, and belongs to no index. Stateless. */
final class SuggestionCommands {
    private static final int PAYLOAD_BYTES_MAX = 64 << 10;
    private static final int FUZZY_BYTES_MAX = 256;
    private static final int DEFAULT_COUNT = 5;
    private static final int COUNT_MAX = 100_000;
    private static final CommandException INVALID_SCORE = new CommandException("ERR invalid score");

    private SuggestionCommands() {}

    static void register(CommandTable table) {
        table.addChange("ft.sugadd", -4, SuggestionCommands::add)
                .flags(CommandFlag.DENYOOM)
                .docs(
                        "1.0.0",
                        "O(log N)",
                        "Adds a suggestion, or changes its score.",
                        "key string score [INCR] [PAYLOAD payload]");
        table.addChange("ft.sugdel", 3, SuggestionCommands::delete)
                .docs("1.0.0", "O(log N)", "Removes a suggestion.", "key string");
        table.addRead("ft.suglen", 2, SuggestionCommands::count).docs("1.0.0", "O(1)", "Counts suggestions.", "key");
        table.addRead("ft.sugget", -3, SuggestionCommands::get)
                .docs(
                        "1.0.0",
                        "O(M), M suggestions with the prefix",
                        "Completes a prefix.",
                        "key prefix [FUZZY] [WITHSCORES] [WITHPAYLOADS] [MAX count]");
    }

    private static void count(Call call) {
        OpenSortedSet set = WordList.SUGGESTIONS.open(call, OpenTree.Purpose.READ);
        call.reply().integer(set.size());
    }

    private static byte[] text(Call call) {
        Call.checkSize("the string", call.request().size(2), WordList.WORD_BYTES_MAX);
        byte[] text = call.bytes(2);
        if (IndexEntry.text(text).indexOf('\0') >= 0) {
            throw new CommandException("ERR a suggestion cannot have a zero byte");
        }
        return text;
    }

    private static void add(Call call) {
        byte[] text = text(call);
        float weight = (float) call.real(3, INVALID_SCORE);
        boolean increments = false;
        byte[] payload = {};
        for (int i = 4; i < call.count(); i++) {
            if (call.is(i, "INCR")) {
                increments = true;
            } else if (call.is(i, "PAYLOAD") && ++i < call.count()) {
                Call.checkSize("the payload", call.request().size(i), PAYLOAD_BYTES_MAX);
                payload = call.bytes(i);
            } else {
                throw CommandException.SYNTAX;
            }
        }
        OpenSortedSet set = WordList.SUGGESTIONS.open(call, OpenTree.Purpose.CHANGE);
        if (remove(set, text) instanceof Suggestion old) {
            weight += increments ? old.weight() : 0;
            payload = payload.length == 0 ? old.payload() : payload;
        }
        if (!Float.isFinite(weight)) {
            throw INVALID_SCORE;
        }
        if (text.length > 0) {
            WordList.SUGGESTIONS.add(set, new Suggestion(text, weight, payload).member());
            set.commit();
            call.changed(KeyEvent.ZADD, 1);
        }
        call.reply().integer(set.size());
    }

    private static void delete(Call call) {
        OpenSortedSet set = WordList.SUGGESTIONS.open(call, OpenTree.Purpose.CHANGE);
        boolean wasThere = remove(set, text(call)) != null;
        set.commit();
        if (wasThere) {
            call.removed(KeyEvent.ZREM, 1);
        }
        call.reply().integer(wasThere ? 1 : 0);
    }

    private static @Nullable Suggestion remove(OpenSortedSet set, byte[] text) {
        byte[] start = Suggestion.startOf(text);
        long from = set.countBefore(start, false);
        long to = Completions.behind(set, start);
        if (from == to) {
            return null;
        }
        Suggestion old = Suggestion.of(set.at(from).member());
        set.remove(from, to);
        return old;
    }

    private static void get(Call call) {
        boolean isFuzzy = false;
        boolean hasScores = false;
        boolean hasPayloads = false;
        long count = DEFAULT_COUNT;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "FUZZY")) {
                Call.checkSize("a fuzzy prefix", call.request().size(2), FUZZY_BYTES_MAX);
                isFuzzy = true;
            } else if (call.is(i, "WITHSCORES")) {
                hasScores = true;
            } else if (call.is(i, "WITHPAYLOADS")) {
                hasPayloads = true;
            } else if (call.is(i, "MAX") && ++i < call.count()) {
                count = call.integer(i);
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (count < 0 || count > COUNT_MAX) {
            throw new CommandException("ERR MAX must be from 0 to " + COUNT_MAX);
        }
        OpenSortedSet set = WordList.SUGGESTIONS.open(call, OpenTree.Purpose.READ);
        List<Completions.Completion> found = new Completions(set, text(call), (int) count).find(isFuzzy);
        ReplyWriter reply = call.reply();
        if (set.size() == 0) {
            reply.nullBulk();
            return;
        }
        reply.arrayHeader(found.size() * (1 + (hasScores ? 1 : 0) + (hasPayloads ? 1 : 0)));
        for (Completions.Completion each : found) {
            Suggestion suggestion = Suggestion.of(set.at(each.rank()).member());
            reply.bulk(suggestion.text());
            if (hasScores) {
                reply.doubleValue(each.score());
            }
            if (hasPayloads) {
                ReplyValues.write(reply, suggestion.payload().length == 0 ? null : suggestion.payload());
            }
        }
    }
}
