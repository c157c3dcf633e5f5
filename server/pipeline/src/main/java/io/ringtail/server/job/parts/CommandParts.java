package io.ringtail.server.job.parts;

import static io.ringtail.server.job.parts.PartMessages.ascii;
import static io.ringtail.server.job.parts.PartMessages.part;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.ManyStrings;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.session.Parts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** How commands with keys of several slots are carried out in {@link Parts}. Stateless. */
final class CommandParts {
    private static final byte[] NO_SUCH_KEY = ascii("-" + CommandException.NO_SUCH_KEY.getMessage() + "\r\n");

    private CommandParts() {}

    /** The parts of a request that passed its command's checks; null when that command has to have its keys in one slot. */
    static @Nullable Parts of(Command command, Request request, int database, int databaseCount) {
        return switch (command.name()) {
            case "del", "unlink" -> new BySlot(command, request, database, false);
            case "mset" -> new BySlot(command, request, database, true);
            case "msetnx" -> setAllIfNone(request, database);
            case "msetex" -> setMany(request, database);
            case "rename" -> new Rename(request, database, false);
            case "renamenx" -> new Rename(request, database, true);
            case "copy" -> new Copy(request, database, databaseCount);
            case "smove" -> new MoveElement(request, database);
            default -> command.taking() == null ? null : new TakingParts(command.taking(), request, database);
        };
    }

    /** The arguments of {@code [from, to)} slot by slot: each key with what stands behind it. */
    private static Collection<List<byte[]>> bySlot(Request request, int from, int to, int step) {
        Map<Integer, List<byte[]>> bySlot = new LinkedHashMap<>();
        for (int i = from; i < to; i += step) {
            int slot = HashSlot.of(request.array(), request.offset(i), request.size(i));
            List<byte[]> ofSlot = bySlot.computeIfAbsent(slot, _ -> new ArrayList<>());
            ofSlot.addAll(arguments(request, i, Math.min(i + step, to), 1));
        }
        return bySlot.values();
    }

    private static List<byte[]> arguments(Request request, int from, int to, int step) {
        return IntStream.iterate(from, i -> i < to, i -> i + step).mapToObj(request::bytes).toList();
    }

    /** The same for each slot: what is counted is added up. */
    private static final class BySlot extends Steps {
        private final List<Part> parts;
        private final boolean answersOk;

        BySlot(Command command, Request request, int database, boolean answersOk) {
            super(database);
            this.answersOk = answersOk;
            parts = bySlot(request, command.firstKey(), request.count(), Math.max(1, command.keyStep())).stream()
                    .map(arguments -> part(database, request.bytes(0), arguments))
                    .toList();
        }

        @Override
        List<Part> begin() {
            return run(parts, replies -> answersOk ? end(OK) : end(replies.stream().mapToLong(Parts::integer).sum()));
        }
    }

    /** {@code MSETNX}: sets nothing if one of the keys is there when it looks. */
    private static Parts setAllIfNone(Request request, int database) {
        List<Parts.Part> writes = List.of(part(database, "MSET", arguments(request, 1, request.count(), 1)));
        return new SetIf(database, arguments(request, 1, request.count(), 2), found -> found == 0, writes);
    }

    /** {@code MSETEX}: looks at its condition first, and then sets slot by slot. */
    private static Parts setMany(Request request, int database) {
        ManyStrings many = ManyStrings.of(request);
        List<Parts.Part> writes = new ArrayList<>();
        for (List<byte[]> words : bySlot(request, ManyStrings.FIRST, many.end(), 2)) {
            words.addFirst(ascii(Integer.toString(words.size() / 2)));
            if (many.expiry() > 0) {
                words.add(request.bytes(many.expiry()));
            }
            if (many.hasTime(request)) {
                words.add(request.bytes(many.expiry() + 1));
            }
            writes.add(part(database, request.bytes(0), words));
        }
        LongPredicate isMet = many.condition() == ManyStrings.Condition.ANY ? null : many::isMetBy;
        return new SetIf(database, arguments(request, ManyStrings.FIRST, many.end(), 2), isMet, writes);
    }

    /** Writes if so many of some keys exist as a condition asks for. */
    private static final class SetIf extends Steps {
        private final List<byte[]> keys;
        private final @Nullable LongPredicate isMet;
        private final List<Part> writes;

        /** @param isMet null if there is no condition */
        SetIf(int database, List<byte[]> keys, @Nullable LongPredicate isMet, List<Part> writes) {
            super(database);
            this.keys = keys;
            this.isMet = isMet;
            this.writes = writes;
        }

        @Override
        List<Part> begin() {
            if (isMet == null) {
                return set();
            }
            return ask(part(database, "EXISTS", keys), found -> isMet.test(Parts.integer(found)) ? set() : end(0));
        }

        private List<Part> set() {
            return run(writes, _ -> end(1));
        }
    }

    /** Reads a value with its end, as {@code DUMP} and {@code PEXPIRETIME} tell them, and restores it elsewhere. */
    private abstract static class Carry extends Steps {
        final byte[] source;
        private final byte[] destination;

        Carry(Request request, int database) {
            super(database);
            source = request.bytes(1);
            destination = request.bytes(2);
        }

        /** @param ifNone the reply when there is no value */
        final List<Part> carry(int into, boolean replaces, byte[] ifNone, Function<byte[], List<Part>> restored) {
            List<Request> reads = List.of(Request.of(ascii("DUMP"), source), Request.of(ascii("PEXPIRETIME"), source));
            return ask(new Part(database, true, reads, List.of()), dumped -> {
                List<byte[]> answers = PartMessages.elements(dumped);
                if (answers != null && Parts.isError(answers.getFirst())) {
                    return failed(answers.getFirst(), answers);
                }
                byte[] payload = answers == null ? null : PartMessages.bulk(answers.getFirst());
                if (answers == null || payload == null) {
                    return end(ifNone);
                }
                byte[] end = ascii(Long.toString(Math.max(0, Parts.integer(answers.get(1)))));
                List<byte[]> words = new ArrayList<>(List.of(destination, end, payload, ascii("ABSTTL")));
                if (replaces) {
                    words.add(ascii("REPLACE"));
                }
                return ask(part(into, "RESTORE", words), restored);
            });
        }

        static boolean isBusy(byte[] error) {
            return new String(error, StandardCharsets.US_ASCII).startsWith("-BUSYKEY");
        }
    }

    /** {@code RENAME} and {@code RENAMENX}: the new key is there before the old one goes. */
    private static final class Rename extends Carry {
        private final boolean onlyIfNone;

        Rename(Request request, int database, boolean onlyIfNone) {
            super(request, database);
            this.onlyIfNone = onlyIfNone;
        }

        @Override
        List<Part> begin() {
            byte[] reply = onlyIfNone ? Parts.integerReply(1) : OK;
            return carry(database, !onlyIfNone, NO_SUCH_KEY, _ -> ask(command("DEL", source), _ -> end(reply)));
        }

        @Override
        List<Part> failed(byte[] error, List<byte[]> replies) {
            return onlyIfNone && isBusy(error) ? end(0) : end(error);
        }
    }

    private static final class Copy extends Carry {
        private boolean replaces;
        private int into;

        Copy(Request request, int database, int databaseCount) {
            super(request, database);
            into = database;
            for (int i = 3; i < request.count(); i++) {
                if (request.size(i) == 2) {
                    i++;
                    into = NamedDatabases.named(request, i, database, databaseCount);
                } else {
                    replaces = true;
                }
            }
        }

        @Override
        List<Part> begin() {
            return carry(into, replaces, Parts.integerReply(0), _ -> end(1));
        }

        @Override
        List<Part> failed(byte[] error, List<byte[]> replies) {
            return isBusy(error) ? end(0) : end(error);
        }
    }

    /**
     * {@code SMOVE}: of several who move a member, the one that takes it out of the source moves it. Should the
     * destination not take it, it is put back.
     */
    private static final class MoveElement extends Steps {
        private final byte[] source;
        private final byte[] destination;
        private final byte[] member;
        private boolean isTaken;

        MoveElement(Request request, int database) {
            super(database);
            source = request.bytes(1);
            destination = request.bytes(2);
            member = request.bytes(3);
        }

        @Override
        List<Part> begin() {
            // The last finds out whether the destination can take it.
            List<Part> looks = List.of(
                    command("EXISTS", source),
                    command("SISMEMBER", source, member),
                    command("SISMEMBER", destination, member));
            return run(looks, looked ->
                    Parts.integer(looked.get(1)) == 0 ? end(0) : ask(command("SREM", source, member), this::put));
        }

        private List<Part> put(byte[] removed) {
            isTaken = Parts.integer(removed) != 0;
            return isTaken ? ask(command("SADD", destination, member), _ -> end(1)) : end(0);
        }

        @Override
        List<Part> failed(byte[] error, List<byte[]> replies) {
            if (!isTaken) {
                boolean isNothing = !Parts.isError(replies.getFirst()) && Parts.integer(replies.getFirst()) == 0;
                return isNothing ? end(0) : end(error);
            }
            isTaken = false;
            return ask(command("SADD", source, member), _ -> end(error));
        }
    }
}
