package io.ringtail.server.search.command;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.Printable;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.inquiry.SpellingOptions;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.IndexRequest;
import io.ringtail.server.security.Security;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** {@code FT.SPELLCHECK}, and the commands on its dictionaries. Stateless. */
final class DictionaryCommands {
    /** A check reads all words of its dictionaries. */
    private static final int BYTES_MAX = 4 << 20;

    private static final int WORDS_MAX = 100_000;

    private DictionaryCommands() {}

    static void register(CommandTable table) {
        table.addChange("ft.dictadd", -3, DictionaryCommands::add)
                .flags(CommandFlag.DENYOOM)
                .docs("1.4.0", "O(log N) for each word", "Adds words to a dictionary.", "key word [word ...]");
        table.addChange("ft.dictdel", -3, DictionaryCommands::delete)
                .docs("1.4.0", "O(log N) for each word", "Removes words from a dictionary.", "key word [word ...]");
        table.addRead("ft.dictdump", 2, DictionaryCommands::dump)
                .docs("1.4.0", "O(N), N words", "Lists the words of a dictionary.", "key");
    }

    private static void add(Call call) {
        OpenSortedSet set = WordList.DICTIONARY.open(call, OpenTree.Purpose.CHANGE);
        long before = set.size();
        set.maybeTakeLong(call.count());
        for (int i = 2; i < call.count(); i++) {
            Call.checkSize("the word", call.request().size(i), WordList.WORD_BYTES_MAX);
            WordList.DICTIONARY.add(set, call.bytes(i));
        }
        if (set.size() > WORDS_MAX) {
            throw new CommandException("ERR a dictionary may have at most " + WORDS_MAX + " words");
        }
        set.commit();
        call.changed(KeyEvent.ZADD, 1);
        call.reply().integer(set.size() - before);
    }

    private static void delete(Call call) {
        OpenSortedSet set = WordList.DICTIONARY.open(call, OpenTree.Purpose.CHANGE);
        long before = set.size();
        set.maybeTakeLong(call.count());
        for (int i = 2; i < call.count(); i++) {
            if (!Double.isNaN(set.find(call.bytes(i)))) {
                set.removeFound();
            }
        }
        set.commit();
        if (set.size() < before) {
            call.removed(KeyEvent.ZREM, 1);
        }
        call.reply().integer(before - set.size());
    }

    private static void dump(Call call) {
        OpenSortedSet set = WordList.DICTIONARY.open(call, OpenTree.Purpose.READ);
        set.maybeTakeLongToRead(set.size());
        call.reply().setHeader(Math.toIntExact(set.size()));
        for (long rank = 0; rank < set.size(); rank++) {
            call.reply().bulk(set.at(rank).member());
        }
    }

    static CompletableFuture<byte[]> checkSpelling(SearchContext context, Call call) {
        IndexRequest request = context.request(call, IndexRequest.Kind.SPELLCHECK);
        SearchIndex index = context.require(call, 1, request::unknownIndex);
        if (!context.node().allSpeak(ProtocolVersion.SEARCH_ROUNDS)) {
            throw new SearchException("ERR FT.SPELLCHECK needs version " + ProtocolVersion.SEARCH_ROUNDS
                    + " of the protocol between nodes, and a member is older: upgrade it first");
        }
        Map<String, List<byte[]>> dictionaries = new ConcurrentHashMap<>();
        // One after the other, so that the bound on their size holds early.
        CompletableFuture<Long> bytes = CompletableFuture.completedFuture(0L);
        for (String key :
                SpellingOptions.parse(index.definition(), request.words()).dictionaries()) {
            Request dump = Request.of(IndexEntry.bytes("FT.DICTDUMP"), IndexEntry.bytes(key));
            if (Security.check(call.caller(), context.services().table().require(dump), dump) != null) {
                throw new SearchException(
                        context.services().security().refusalOfIndex(call.caller(), SearchIndex.shown(key)));
            }
            bytes = bytes.thenCompose(before -> context.own()
                    .run(index.entry().database(), dump)
                    .thenApply(reply -> {
                        if (before + reply.length > BYTES_MAX) {
                            throw new SearchException(
                                    "ERR the dictionaries of a check may have at most " + BYTES_MAX + " bytes");
                        }
                        dictionaries.put(key, wordsOf(key, OwnCommands.decode(reply)));
                        return before + reply.length;
                    }));
        }
        return bytes.thenCompose(_ -> context.searches().run(request.with(dictionaries), index));
    }

    private static List<byte[]> wordsOf(String key, Reply dump) {
        if (dump instanceof Reply.Array words && !words.elements().isEmpty()) {
            return words.elements().stream()
                    .map(word -> ((Reply.Bulk) word).bytes())
                    .toList();
        }
        throw new SearchException(
                dump instanceof Reply.Failure failure
                        ? failure.text()
                        : "Dict does not exist: " + Printable.line(SearchIndex.shown(key)));
    }
}
