package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.data.ModuleTypes;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.OlderPayloads;
import io.ringtail.server.command.dump.Rebuilding;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands that a Redis has logged as a client may send them. Every expiry passes {@link HeldExpiries}. Redis
 * logs only commands that took effect, so conditions are dropped where they might turn out otherwise here. Confined to
 * one thread.
 */
final class Replay {
    private final Destination destination;
    private final HeldExpiries expiries;
    private final IndexImport indexes;
    private final Progress progress;
    private final boolean mayFlush;

    long database;

    Replay(Destination destination, HeldExpiries expiries, IndexImport indexes, Progress progress, boolean mayFlush) {
        this.destination = destination;
        this.expiries = expiries;
        this.indexes = indexes;
        this.progress = progress;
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
            case "XADD", "XTRIM" -> addOrTrim(words);
            case "FUNCTION" -> changeFunctions(words);
            case "SCRIPT" -> destination.sendAlone(database, words);
            case "FLUSHDB", "FLUSHALL" -> {
                requireLeaveToFlush(name);
                destination.sendAlone(database, words);
            }
            case String _ when !IndexImport.changeOf(name).isEmpty() -> changeIndex(IndexImport.changeOf(name), words);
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
            case "SWAPDB" -> {
                requireLeaveToFlush(name);
                // Not as something to leave out: all later commands would go to the wrong database.
                String ignored = Replies.text(destination.askServer(request(name, 0, 0)));
                expiries.swapped(Words.number(words, 1), Words.number(words, 2));
            }
            default -> {}
        }
    }

    private void requireLeaveToFlush(String name) throws IOException {
        if (destination.hadKeys() && !mayFlush) {
            throw new IOException("the source has run " + name + ", which would also hit the keys that were"
                    + " there before the import; --allow-flush permits that");
        }
    }

    private void changeIndex(String change, List<byte[]> words) throws IOException {
        if (IndexImport.deletesKeys(change, words)) {
            requireLeaveToFlush(change);
        }
        indexes.replay(database, change, words);
    }

    private void addOrTrim(List<byte[]> words) throws IOException {
        StreamReplay logged = new StreamReplay(words);
        if (logged.trimsAcknowledged()) {
            progress.trimAcknowledged(words.get(1), database);
        }
        for (List<byte[]> command : logged.commands()) {
            send(command);
        }
    }

    /** Each change is sent in a form that may run twice. */
    private void changeFunctions(List<byte[]> words) throws IOException {
        switch (Words.upperCase(words, 1)) {
            case "LOAD" -> destination.sendAlone(database, request("FUNCTION", "LOAD", "REPLACE", words.getLast()));
            case "RESTORE" -> {
                String policy = Words.find(words, 3, "FLUSH") < 0 ? "REPLACE" : "FLUSH";
                destination.sendAlone(database, request("FUNCTION", "RESTORE", Words.at(words, 2), policy));
            }
            case "DELETE" -> {
                if (destination.askServer(words) instanceof Reply.Failure failure
                        && !failure.text().equals("ERR Library not found")) {
                    throw new CommandException(failure.text());
                }
            }
            default -> destination.sendAlone(database, words);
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
        if (Words.at(words, 3).length <= DumpPayload.FOOTER_SIZE) {
            throw new CommandException("ERR Bad data format");
        }
        Optional<ModuleId> module = ModuleId.ofPayload(words.get(3));
        if (module.isEmpty() || takes(words.get(1), module.get())) {
            restore(words.get(1), end, words.get(3));
        }
    }

    /** Whether the value of a module can be restored. If not, the key is reported as left out. */
    boolean takes(byte[] key, ModuleId id) throws IOException {
        if (ModuleTypes.readerOf(id).isPresent()) {
            return true;
        }
        destination.leaveOut(new KeyName(database, key), "Ringtail cannot read this value of a module (type "
                + id.name() + ", version " + id.version() + ")");
        return false;
    }

    /** @param endMillis 0 for never; it has passed {@link HeldExpiries}, and the ends of fields do so here */
    void restore(byte[] key, long endMillis, byte[] payload) throws IOException {
        if (OlderPayloads.hasFieldEnds(payload)) {
            rebuild(key, endMillis, payload);
            return;
        }
        send(request("RESTORE", key, endMillis, payload, "REPLACE", "ABSTTL"));
    }

    /** Restores a collection by many short commands. */
    void rebuild(byte[] key, long endMillis, byte[] payload) throws IOException {
        send(request("DEL", key));
        try {
            Rebuilding.of(key, payload, words -> {
                try {
                    apply(words);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CommandException e) {
            destination.leaveOut(new KeyName(database, key), String.valueOf(e.getMessage()));
        }
        if (endMillis != 0) {
            send(request("PEXPIREAT", key, endMillis));
        }
    }

    /** Of several fields, some may not have met the condition. Redis 8 takes it behind the fields, too. */
    private void expireFields(List<byte[]> words) throws IOException {
        int count = Words.find(words, 3, "FIELDS") + 1;
        int last = count + Math.clamp(Words.number(words, count), 0, words.size() - count - 1);
        int option = last + 1 < words.size() ? last + 1 : 3;
        String condition = last == count + 1 ? "FIELDS" : Words.upperCase(words, option);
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

    /** Redis 8 takes options before and behind the fields, and a field may have the name of an option. */
    private void setFields(List<byte[]> words) throws IOException {
        List<byte[]> plain = request(words.getFirst(), Words.at(words, 1));
        List<byte[]> pairs = List.of();
        int time = -1;
        for (int i = 2; i < words.size(); i++) {
            switch (Words.upperCase(words, i)) {
                case "FIELDS" -> {
                    long count = Words.number(words, ++i);
                    if (count < 1 || count > (words.size() - i - 1) / 2) {
                        throw CommandException.SYNTAX;
                    }
                    pairs = words.subList(i + 1, i + 1 + 2 * (int) count);
                    i += pairs.size();
                }
                case "EX", "PX", "EXAT", "PXAT" -> time = ++i;
                case "KEEPTTL" -> plain.add(words.get(i));
                case "FNX", "FXX", "NX", "XX" -> {}
                default -> throw CommandException.SYNTAX;
            }
        }
        if (time < 0 || pairs.isEmpty()) {
            plain.addAll(request("FIELDS", pairs.size() / 2));
            plain.addAll(pairs);
            send(plain);
        }
        for (int i = 0; time >= 0 && i < pairs.size(); i += 2) {
            long end = end(words, time, Words.upperCase(words, time - 1), pairs.get(i));
            send(request("HSETEX", words.get(1), "PXAT", end, "FIELDS", 1, pairs.get(i), pairs.get(i + 1)));
        }
    }
}
