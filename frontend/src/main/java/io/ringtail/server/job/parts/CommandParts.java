package io.ringtail.server.job.parts;

import static io.ringtail.server.job.parts.PartMessages.ascii;
import static io.ringtail.server.job.parts.PartMessages.part;
import static io.ringtail.server.job.parts.PartMessages.request;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.session.Parts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            case "msetnx" -> new SetAllIfNone(command, request, database);
            case "msetex" -> new SetManyParts(request, database);
            case "rename" -> new Rename(request, database, false);
            case "renamenx" -> new Rename(request, database, true);
            case "copy" -> new Copy(request, database, databaseCount);
            case "smove" -> new MoveElement(request, database);
            default -> command.taking() == null ? null : TakingParts.of(command.taking(), request, database);
        };
    }

    /** The same for each slot: what is counted is added up. */
    private static final class BySlot extends Steps {
        BySlot(Command command, Request request, int database, boolean answersOk) {
            super(database);
            step = none -> {
                step = replies -> end(answersOk ? OK : Parts.integerReply(replies.stream().mapToLong(Parts::integer).sum()));
                return split(command, request, database);
            };
        }
    }

    /** A request for each slot, with what stands behind each key. */
    private static List<Parts.Part> split(Command command, Request request, int database) {
        Map<Integer, List<byte[]>> bySlot = new LinkedHashMap<>();
        Key key = new Key();
        int step = Math.max(1, command.keyStep());
        for (int i = command.firstKey(); i < request.count(); i += step) {
            int slot = key.set(database, request.array(), request.offset(i), request.size(i)).slot();
            List<byte[]> arguments = bySlot.computeIfAbsent(slot, unused -> new ArrayList<>(List.of(request.bytes(0))));
            for (int j = i; j < Math.min(i + step, request.count()); j++) {
                arguments.add(request.bytes(j));
            }
        }
        Collection<List<byte[]>> all = bySlot.values();
        return all.stream().map(arguments -> part(database, arguments.toArray(byte[][]::new))).toList();
    }

    /** {@code MSETNX}: sets nothing if one of the keys is there when it looks. */
    private static final class SetAllIfNone extends Steps {
        SetAllIfNone(Command command, Request request, int database) {
            super(database);
            List<byte[]> exists = new ArrayList<>(List.of(ascii("EXISTS")));
            byte[][] mset = new byte[request.count()][];
            mset[0] = ascii("MSET");
            for (int i = command.firstKey(); i < request.count(); i++) {
                mset[i] = request.bytes(i);
                if ((i - command.firstKey()) % command.keyStep() == 0) {
                    exists.add(mset[i]);
                }
            }
            step = none -> {
                step = found -> {
                    if (Parts.integer(found.getFirst()) > 0) {
                        return end(Parts.integerReply(0));
                    }
                    step = set -> end(Parts.integerReply(1));
                    return List.of(part(database, mset));
                };
                return List.of(part(database, exists.toArray(byte[][]::new)));
            };
        }
    }

    /** Reads a value with its end, as {@code DUMP} and {@code PEXPIRETIME} tell them, and restores it elsewhere. */
    private abstract static class Carry extends Steps {
        Carry(int database) {
            super(database);
        }

        /** The parts that read the value; {@link #restore} takes their replies. */
        final List<Part> dump(byte[] source) {
            return List.of(new Part(
                    database,
                    true,
                    List.of(request(ascii("DUMP"), source), request(ascii("PEXPIRETIME"), source)),
                    List.of()));
        }

        /** The part that stores it; null when there was none. */
        static @Nullable Part restore(byte[] dumped, int database, byte[] destination, boolean replaces) {
            List<byte[]> answers = PartMessages.elements(dumped);
            if (answers != null && Parts.isError(answers.getFirst())) {
                throw new PartFailed(answers.getFirst());
            }
            byte[] payload = answers == null ? null : PartMessages.bulk(answers.getFirst());
            if (answers == null || payload == null) {
                return null;
            }
            byte[] end = ascii(Long.toString(Math.max(0, Parts.integer(answers.get(1)))));
            return replaces
                    ? part(database, ascii("RESTORE"), destination, end, payload, ascii("ABSTTL"), ascii("REPLACE"))
                    : part(database, ascii("RESTORE"), destination, end, payload, ascii("ABSTTL"));
        }

        static boolean isBusy(byte[] error) {
            return new String(error, StandardCharsets.US_ASCII).startsWith("-BUSYKEY");
        }
    }

    /** {@code RENAME} and {@code RENAMENX}: the new key is there before the old one goes. */
    private static final class Rename extends Carry {
        private final boolean onlyIfNone;

        Rename(Request request, int database, boolean onlyIfNone) {
            super(database);
            this.onlyIfNone = onlyIfNone;
            byte[] source = request.bytes(1);
            byte[] destination = request.bytes(2);
            step = none -> {
                step = dumped -> {
                    Part restore = restore(dumped.getFirst(), database, destination, !onlyIfNone);
                    if (restore == null) {
                        return end(NO_SUCH_KEY);
                    }
                    step = restored -> {
                        step = deleted -> end(onlyIfNone ? Parts.integerReply(1) : OK);
                        return List.of(part(database, ascii("DEL"), source));
                    };
                    return List.of(restore);
                };
                return dump(source);
            };
        }

        @Override
        List<Part> failed(byte[] error, List<byte[]> replies) {
            return end(onlyIfNone && isBusy(error) ? Parts.integerReply(0) : error);
        }
    }

    private static final class Copy extends Carry {
        Copy(Request request, int database, int databaseCount) {
            super(database);
            boolean replaces = false;
            int into = database;
            for (int i = 3; i < request.count(); i++) {
                if (request.size(i) == 2) {
                    i++;
                    into = NamedDatabases.named(request, i, database, databaseCount);
                } else {
                    replaces = true;
                }
            }
            boolean mayReplace = replaces;
            int other = into;
            step = none -> {
                step = dumped -> {
                    Part restore = restore(dumped.getFirst(), other, request.bytes(2), mayReplace);
                    if (restore == null) {
                        return end(Parts.integerReply(0));
                    }
                    step = restored -> end(Parts.integerReply(1));
                    return List.of(restore);
                };
                return dump(request.bytes(1));
            };
        }

        @Override
        List<Part> failed(byte[] error, List<byte[]> replies) {
            return end(isBusy(error) ? Parts.integerReply(0) : error);
        }
    }

    /**
     * {@code SMOVE}: of several who move a member, the one that takes it out of the source moves it. Should the destination
     * not take it, it is put back.
     */
    private static final class MoveElement extends Steps {
        private final byte[] source;
        private final byte[] member;
        private boolean isTaken;

        MoveElement(Request request, int database) {
            super(database);
            source = request.bytes(1);
            member = request.bytes(3);
            byte[] destination = request.bytes(2);
            step = none -> {
                step = looked -> {
                    if (Parts.integer(looked.get(1)) == 0) {
                        return end(Parts.integerReply(0));
                    }
                    step = taken -> {
                        if (Parts.integer(taken.getFirst()) == 0) {
                            return end(Parts.integerReply(0));
                        }
                        isTaken = true;
                        step = put -> end(Parts.integerReply(1));
                        return List.of(part(database, ascii("SADD"), destination, member));
                    };
                    return List.of(part(database, ascii("SREM"), source, member));
                };
                // The last finds out whether the destination can take it.
                return List.of(
                        part(database, ascii("EXISTS"), source),
                        part(database, ascii("SISMEMBER"), source, member),
                        part(database, ascii("SISMEMBER"), destination, member));
            };
        }

        @Override
        List<Part> failed(byte[] error, List<byte[]> replies) {
            if (!isTaken) {
                boolean isNothing = !Parts.isError(replies.getFirst()) && Parts.integer(replies.getFirst()) == 0;
                return end(isNothing ? Parts.integerReply(0) : error);
            }
            isTaken = false;
            step = back -> end(error);
            return List.of(part(database, ascii("SADD"), source, member));
        }
    }
}
