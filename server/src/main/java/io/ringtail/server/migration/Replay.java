package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands that a Redis has logged as a client may send them. Every expiry passes {@link HeldExpiries}. Redis
 * logs only commands that took effect, so conditions are dropped where they might turn out otherwise here. Confined to
 * one thread.
 */
final class Replay {
    private final Destination destination;
    private final HeldExpiries expiries;
    private final boolean mayFlush;

    long database;

    Replay(Destination destination, HeldExpiries expiries, boolean mayFlush) {
        this.destination = destination;
        this.expiries = expiries;
        this.mayFlush = mayFlush;
    }

    /** @throws CommandException if the command is malformed */
    void apply(List<byte[]> words) throws IOException {
        String name = Words.upperCase(words, 0);
        switch (name) {
            case "SELECT" -> database = Words.number(words, 1);
            case "EXPIRE" -> expire(words, "EX");
            case "PEXPIRE" -> expire(words, "PX");
            case "EXPIREAT" -> expire(words, "EXAT");
            case "PEXPIREAT" -> expire(words, "PXAT");
            case "SET" -> set(words);
            case "SETEX", "PSETEX" -> set(request(
                    "SET", Words.at(words, 1), Words.at(words, 3), name.equals("SETEX") ? "EX" : "PX", words.get(2)));
            case "MSETEX" -> setSeveral(words);
            case "RESTORE", "RESTORE-ASKING" -> restore(words);
            case "HPEXPIREAT" -> expireFields(words);
            case "HSETEX" -> setFields(words);
            case "XDELEX" -> deleteEntries(words, 2);
            case "XACKDEL" -> deleteEntries(words, 3);
            case "XADD", "XTRIM" -> send(withPlainOptions(words));
            default -> {
                note(name, words);
                send(words);
            }
        }
    }

    private void note(String name, List<byte[]> words) throws IOException {
        switch (name) {
            case "DEL", "UNLINK" -> words.subList(1, words.size()).forEach(key -> expiries.deleted(database, key));
            case "RENAME", "RENAMENX", "COPY" -> {
                int option = Words.find(words, 3, "DB");
                long to = option < 0 ? database : Words.number(words, option + 1);
                expiries.copied(database, Words.at(words, 1), to, Words.at(words, 2));
            }
            case "MOVE" -> expiries.copied(database, Words.at(words, 1), Words.number(words, 2), words.get(1));
            case "SWAPDB", "FLUSHDB", "FLUSHALL" -> {
                if (destination.hadKeys() && !mayFlush) {
                    throw new IOException("the source has run " + name + ", which would also hit the keys that were"
                            + " there before the import; --allow-flush permits that");
                }
                if (name.equals("SWAPDB")) {
                    // Not as something to leave out: all later commands would go to the wrong database.
                    String ignored = Replies.text(destination.ask(database, List.of(request(name, 0, 0))).getFirst());
                    expiries.swapped(Words.number(words, 1), Words.number(words, 2));
                }
            }
            default -> {}
        }
    }

    private void send(List<byte[]> words) throws IOException {
        destination.send(database, words);
    }

    /** The end to write for the time at {@code index}, whose unit is an option of {@code SET}. */
    private long end(List<byte[]> words, int index, String unit, byte @Nullable [] field) {
        long millis = Words.number(words, index) * (unit.startsWith("E") ? 1000 : 1);
        long endMillis = unit.endsWith("AT") ? millis : millis + System.currentTimeMillis();
        return expiries.hold(database, words.get(1), field, endMillis);
    }

    private void expire(List<byte[]> words, String unit) throws IOException {
        send(request("PEXPIREAT", Words.at(words, 1), end(words, 2, unit, null)));
    }

    private void set(List<byte[]> words) throws IOException {
        List<byte[]> plain = request(words.getFirst(), Words.at(words, 1), Words.at(words, 2));
        for (int i = 3; i < words.size(); i++) {
            String option = Words.upperCase(words, i);
            switch (option) {
                case "EX", "PX", "EXAT", "PXAT" -> plain.addAll(request("PXAT", end(words, ++i, option, null)));
                case "IFEQ", "IFNE", "IFDEQ", "IFDNE" -> i++;
                case "NX", "XX", "GET" -> {}
                default -> plain.add(words.get(i));
            }
        }
        send(plain);
    }

    private void setSeveral(List<byte[]> words) throws IOException {
        int options = 2 + 2 * Math.clamp(Words.number(words, 1), 0, words.size() / 2 - 1);
        for (int i = 2; i < options; i += 2) {
            List<byte[]> one = request("SET", words.get(i), words.get(i + 1));
            one.addAll(words.subList(options, words.size()));
            set(one);
        }
    }

    private void restore(List<byte[]> words) throws IOException {
        String unit = Words.find(words, 4, "ABSTTL") < 0 ? "PX" : "PXAT";
        long end = Words.number(words, 2) == 0 ? 0 : end(words, 2, unit, null);
        send(request("RESTORE", words.get(1), end, Words.at(words, 3), "REPLACE", "ABSTTL"));
    }

    /** Of several fields, some may not have met the condition. */
    private void expireFields(List<byte[]> words) throws IOException {
        int count = Words.find(words, 3, "FIELDS") + 1;
        int last = count + Math.clamp(Words.number(words, count), 0, words.size() - count - 1);
        String condition = last == count + 1 ? "FIELDS" : Words.upperCase(words, 3);
        for (byte[] field : words.subList(count + 1, last + 1)) {
            if (condition.equals("FIELDS")
                    || isMet(condition, expiries.endOf(database, words.get(1), field), Words.number(words, 2))) {
                send(request("HPEXPIREAT", words.get(1), end(words, 2, "PXAT", field), "FIELDS", 1, field));
            }
        }
    }

    private static boolean isMet(String condition, long before, long after) {
        return switch (condition) {
            case "NX" -> before < 0;
            case "XX" -> before >= 0;
            case "GT" -> before >= 0 && after > before;
            case "LT" -> before < 0 || after < before;
            default -> throw CommandException.SYNTAX;
        };
    }

    private void setFields(List<byte[]> words) throws IOException {
        int fields = Words.find(words, 2, "FIELDS");
        int time = Words.find(words, 2, "PXAT") + 1;
        if (time == 0 || time > fields) {
            send(words);
            return;
        }
        for (int i = fields + 2; i + 1 < words.size(); i += 2) {
            long end = end(words, time, "PXAT", words.get(i));
            send(request("HSETEX", words.get(1), "PXAT", end, "FIELDS", 1, words.get(i), words.get(i + 1)));
        }
    }

    /** With another option than KEEPREF the command is sent as it is, and reported as unknown. */
    private void deleteEntries(List<byte[]> words, int options) throws IOException {
        int ids = Words.upperCase(words, options).equals("KEEPREF") ? options + 1 : options;
        if (!Words.upperCase(words, ids).equals("IDS") || Words.number(words, ids + 1) != words.size() - ids - 2L) {
            send(words);
            return;
        }
        for (byte[] id : words.subList(ids + 2, words.size())) {
            if (options == 2 || wasPending(words.get(1), words.get(2), id)) {
                send(request("XDEL", words.get(1), id));
            }
        }
    }

    private boolean wasPending(byte[] key, byte[] group, byte[] id) throws IOException {
        return Replies.number(destination.ask(database, List.of(request("XACK", key, group, id))).getFirst()) > 0;
    }

    /**
     * Redis logs a trimming as exact and leaves its LIMIT in, which no client may send. KEEPREF is the default, and
     * IDMP a condition.
     */
    private static List<byte[]> withPlainOptions(List<byte[]> words) {
        int i = 2;
        while (i < words.size()) {
            switch (Words.upperCase(words, i)) {
                case "NOMKSTREAM" -> i++;
                case "MAXLEN", "MINID" -> i += Set.of("=", "~").contains(Words.upperCase(words, i + 1)) ? 3 : 2;
                case "IDMP" -> words.subList(i, Math.min(words.size(), i + 3)).clear();
                case "LIMIT", "IDMPAUTO" -> words.subList(i, Math.min(words.size(), i + 2)).clear();
                case "KEEPREF" -> words.remove(i);
                default -> i = words.size();
            }
        }
        return words;
    }
}
