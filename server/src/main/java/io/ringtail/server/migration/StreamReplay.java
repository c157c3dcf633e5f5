package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The part of {@link Replay} for streams. Redis 8 logs its new commands and options as they were typed, and lets its
 * replicas work out the effect. This class works it out from what the destination holds, and sends commands of Redis 7.
 * Made for one command, and confined to its thread. A malformed command is thrown as a {@link CommandException}.
 */
final class StreamReplay {
    private static final int PAGE_ENTRIES = 100;

    /** What a deletion does about entries that consumer groups still refer to. */
    private enum References {
        KEEPREF,
        DELREF,
        ACKED
    }

    private record Group(String name, StreamId delivered) {}

    private final Destination destination;
    private final Progress progress;
    private final long database;
    private final List<byte[]> words;
    private final byte[] key;

    StreamReplay(Destination destination, Progress progress, long database, List<byte[]> words) {
        this.destination = destination;
        this.progress = progress;
        this.database = database;
        this.words = words;
        this.key = Words.at(words, 1);
    }

    /** {@code XADD} and {@code XTRIM}. Redis logs a trim as exact and leaves its LIMIT in, which no client may send. */
    void addOrTrim(boolean adds) throws IOException {
        List<byte[]> plain = request(words.getFirst(), key);
        List<byte[]> trim = List.of();
        References references = References.KEEPREF;
        boolean isIdempotent = false;
        int i = 2;
        options:
        while (i < words.size()) {
            String option = Words.upperCase(words, i);
            switch (option) {
                case "NOMKSTREAM" -> plain.add(words.get(i++));
                case "MAXLEN", "MINID" -> {
                    int threshold = Set.of("=", "~").contains(Words.upperCase(words, i + 1)) ? i + 2 : i + 1;
                    trim = request(option, Words.at(words, threshold));
                    i = threshold + 1;
                }
                case "LIMIT" -> i += 2;
                case "IDMP", "IDMPAUTO" -> {
                    isIdempotent = true;
                    i += option.equals("IDMP") ? 3 : 2;
                }
                case "KEEPREF", "DELREF", "ACKED" -> references = References.valueOf(Words.upperCase(words, i++));
                default -> {
                    break options;
                }
            }
        }
        if (isIdempotent) {
            progress.forgetProducers(key, database);
            // Redis logs the id of an entry that it has added. A star is left of a repetition, which did nothing.
            if (new String(Words.at(words, i), US_ASCII).endsWith("*")) {
                return;
            }
        }
        boolean isPlain = trim.isEmpty() || references == References.KEEPREF;
        if (isPlain || adds) {
            plain.addAll(isPlain ? trim : List.of());
            plain.addAll(words.subList(Math.min(i, words.size()), words.size()));
            destination.send(database, plain);
        }
        if (!isPlain) {
            trim(trim, references);
        }
    }

    /** @param rule MAXLEN or MINID, and the threshold */
    private void trim(List<byte[]> rule, References references) throws IOException {
        boolean isByLength = Words.upperCase(rule, 0).equals("MAXLEN");
        long excess = isByLength ? Replies.number(ask("XLEN", key)) - Words.number(rule, 1) : Long.MAX_VALUE;
        StreamId firstKept = isByLength ? StreamId.MAX : id(rule.get(1));
        if (excess <= 0 || firstKept.equals(StreamId.ZERO)) {
            return;
        }
        List<Group> groups = groups();
        StreamId last = isByLength ? StreamId.MAX : firstKept.previous();
        for (Group group : references == References.ACKED ? groups : List.<Group>of()) {
            last = group.delivered.isBefore(last) ? group.delivered : last;
        }
        boolean hasKeptAny = false;
        for (String from = "-"; excess > 0 && !groups.isEmpty(); ) {
            List<StreamId> page = ids(ask("XRANGE", key, from, last, "COUNT", PAGE_ENTRIES));
            if (page.isEmpty()) {
                break;
            }
            Set<StreamId> kept =
                    references == References.ACKED ? pending(groups, page.getFirst(), page.getLast()) : Set.of();
            for (int i = 0; i < page.size() && excess > 0; i++) {
                StreamId id = page.get(i);
                if (kept.contains(id)) {
                    hasKeptAny = true;
                    continue;
                }
                excess--;
                if (references == References.DELREF) {
                    acknowledge(groups, id);
                }
                // Unlike XDEL, a trim does not move the stream's greatest deleted id.
                if (hasKeptAny || id.equals(StreamId.MAX)) {
                    // Redis may stop at the end of one of its nodes, and where those end is not known.
                    progress.trimPastPending(key, database);
                    send("XDEL", key, id);
                } else {
                    send("XTRIM", key, "MINID", id.next());
                }
            }
            if (page.size() < PAGE_ENTRIES || page.getLast().equals(last)) {
                break;
            }
            from = "(" + page.getLast();
        }
        if (groups.isEmpty()) {
            send("XTRIM", key, rule.get(0), rule.get(1));
        }
    }

    /** {@code XDELEX} and {@code XACKDEL}. */
    void delete(boolean acknowledges) throws IOException {
        References references = References.KEEPREF;
        List<StreamId> ids = new ArrayList<>();
        for (int i = acknowledges ? 3 : 2; i < words.size(); i++) {
            switch (Words.upperCase(words, i)) {
                case "KEEPREF", "DELREF", "ACKED" -> references = References.valueOf(Words.upperCase(words, i));
                case "IDS" -> i = readIds(i, ids);
                default -> throw CommandException.SYNTAX;
            }
        }
        List<Group> groups = references == References.KEEPREF ? List.of() : groups();
        for (StreamId id : ids) {
            if (acknowledges) {
                if (Replies.list(ask("XPENDING", key, words.get(2), id, id, 1)).isEmpty()) {
                    continue;
                }
                send("XACK", key, words.get(2), id);
            }
            if (references == References.DELREF) {
                acknowledge(groups, id);
            }
            if (references != References.ACKED || !isReferredTo(id, groups)) {
                send("XDEL", key, id);
            }
        }
    }

    /** {@code XNACK}. As in a snapshot, the consumer with the empty name gets the entries that have none. */
    void release() throws IOException {
        byte[] group = Words.at(words, 2);
        String mode = Words.upperCase(words, 3);
        List<StreamId> ids = new ArrayList<>();
        boolean isForced = false;
        long givenCount = -1;
        for (int i = 4; i < words.size(); i++) {
            switch (Words.upperCase(words, i)) {
                case "FORCE" -> isForced = true;
                case "RETRYCOUNT" -> givenCount = Words.number(words, ++i);
                case "IDS" -> i = readIds(i, ids);
                default -> throw CommandException.SYNTAX;
            }
        }
        for (StreamId id : ids) {
            List<Reply> pending = Replies.list(ask("XPENDING", key, group, id, id, 1));
            long before = pending.isEmpty() ? 0 : Replies.number(Replies.element(pending.getFirst(), 3));
            long count = givenCount >= 0
                    ? givenCount
                    : switch (mode) {
                        case "SILENT" -> Math.max(0, before - 1);
                        case "FAIL" -> before;
                        case "FATAL" -> Long.MAX_VALUE;
                        default -> throw CommandException.SYNTAX;
                    };
            boolean exists = !Replies.list(ask("XRANGE", key, id, id)).isEmpty();
            if (exists && (isForced || !pending.isEmpty())) {
                send("XCLAIM", key, group, "", 0, id, "TIME", 0, "RETRYCOUNT", count, "FORCE", "JUSTID");
            } else if (!pending.isEmpty()) {
                progress.leaveOut(key, database, "XNACK of the deleted entry " + id + ", which keeps its consumer");
            }
        }
    }

    /** Reads the count and the ids behind IDS. Returns the index of the last word that it has read. */
    private int readIds(int option, List<StreamId> ids) {
        int last = option + 1;
        for (long left = Words.number(words, last); left > 0; left--) {
            ids.add(id(Words.at(words, ++last)));
        }
        return last;
    }

    private boolean isReferredTo(StreamId id, List<Group> groups) throws IOException {
        return groups.stream().anyMatch(group -> group.delivered.isBefore(id))
                || !pending(groups, id, id).isEmpty();
    }

    /** Both ends are inclusive. */
    private Set<StreamId> pending(List<Group> groups, StreamId first, StreamId last) throws IOException {
        Set<StreamId> all = new HashSet<>();
        for (Group group : groups) {
            all.addAll(ids(ask("XPENDING", key, Words.bytes(group.name), first, last, Integer.MAX_VALUE)));
        }
        return all;
    }

    private void acknowledge(List<Group> groups, StreamId id) throws IOException {
        for (Group group : groups) {
            send("XACK", key, Words.bytes(group.name), id);
        }
    }

    private List<Group> groups() throws IOException {
        List<Group> groups = new ArrayList<>();
        for (Reply fields : Replies.list(ask("XINFO", "GROUPS", key))) {
            String name = Words.text(Replies.bytes(Replies.element(fields, 1)));
            groups.add(new Group(name, id(Replies.bytes(Replies.element(fields, 7)))));
        }
        return groups;
    }

    private static List<StreamId> ids(Reply entries) throws IOException {
        List<StreamId> ids = new ArrayList<>();
        for (Reply entry : Replies.list(entries)) {
            ids.add(id(Replies.bytes(Replies.element(entry, 0))));
        }
        return ids;
    }

    private static StreamId id(byte[] word) {
        String[] parts = new String(word, US_ASCII).split("-", 2);
        try {
            return new StreamId(
                    Long.parseUnsignedLong(parts[0]), parts.length == 1 ? 0 : Long.parseUnsignedLong(parts[1]));
        } catch (NumberFormatException e) {
            throw new CommandException("ERR Invalid stream ID");
        }
    }

    /** A stream that was left out has no groups to ask for. Then this command is left out, too. */
    private Reply ask(Object... read) throws IOException {
        Reply reply = destination.ask(database, List.of(request(read))).getFirst();
        if (reply instanceof Reply.Failure failure && ReplyVerdict.of(reply) == ReplyVerdict.REJECTED) {
            throw new CommandException(failure.text());
        }
        return reply;
    }

    private void send(Object... write) throws IOException {
        destination.send(database, request(write));
    }
}
