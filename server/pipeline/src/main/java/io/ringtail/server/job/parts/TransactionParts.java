package io.ringtail.server.job.parts;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.run.Preparation;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.WatchedKey;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A transaction with keys of several slots: a transaction for each slot. Commands keep their order within a slot, and
 * before and behind one that is carried out alone: because it has keys of several slots itself, or goes over the elements
 * of a collection, which may be too many to have them all here.
 *
 * <p>Watched keys are looked at before anything is changed. The transactions of their slots go first, and look again at
 * those that this one has not changed itself. If such a key changes between the two looks, and others have changed
 * something already, the client is told so.
 */
final class TransactionParts implements Parts {
    private static final byte[] NULL_IN_RESP2 = Job.nothingReply(2);
    private static final byte[] HALF = PartMessages.ascii(
            "-ERR a watched key has changed, when commands on keys of other slots had been carried out: this transaction is done in part\r\n");

    /** Commands of one slot and database, or one that is carried out alone, and where their replies go. */
    private static final class Share {
        final int database;
        final boolean isAlone;
        final List<Request> requests = new ArrayList<>();
        final List<Integer> places = new ArrayList<>();
        List<WatchedKey> watched = List.of();

        Share(int database, boolean isAlone) {
            this.database = database;
            this.isAlone = isAlone;
        }

        void add(Request request, int place) {
            requests.add(request);
            places.add(place);
        }

        Part part() {
            return new Part(database, !isAlone, requests, watched);
        }
    }

    /** The slot and the database of a group; a command without keys has slot -1. */
    private record Place(int slot, int database) {}

    private final List<WatchedKey> watched;
    private final int protocolVersion;
    private final byte[][] replies;
    /** What is carried out at one time, one after the other. */
    private final List<List<Share>> stages = new ArrayList<>();

    private boolean hasLooked;
    private boolean hasChanged;
    private int next;
    private byte[] reply = NULL_IN_RESP2;

    TransactionParts(Caller caller, QueuedTransaction queued, int databaseCount) {
        watched = List.copyOf(queued.watched());
        protocolVersion = caller.protocolVersion();
        replies = new byte[queued.count()][];
        plan(queued, caller.database(), databaseCount);
    }

    private void plan(QueuedTransaction queued, int firstDatabase, int databaseCount) {
        int database = firstDatabase;
        Map<Place, Share> open = new LinkedHashMap<>();
        Set<Integer> changed = new HashSet<>();
        for (int i = 0; i < queued.count(); i++) {
            Request request = queued.request(i);
            Command command = queued.command(i);
            database = NamedDatabases.after(command.name(), request, database, databaseCount);
            Set<Integer> slots = slots(command, request);
            if (isAlone(command, request, slots)) {
                close(open, changed);
                Share alone = new Share(database, true);
                alone.add(request, i);
                stages.add(List.of(alone));
                if (command.has(CommandFlag.WRITE)) {
                    changed.addAll(slots.isEmpty() ? watchedSlots() : slots);
                }
            } else {
                Place place = new Place(slots.isEmpty() ? -1 : slots.iterator().next(), database);
                open.computeIfAbsent(place, of -> new Share(of.database, false)).add(request, i);
            }
        }
        close(open, changed);
    }

    private static boolean isAlone(Command command, Request request, Set<Integer> slots) {
        if (command.has(CommandFlag.PUBLISHES)) {
            // Subscribers are to find what the commands before it have written.
            return true;
        }
        return slots.isEmpty()
                ? command.has(CommandFlag.WRITE) || QueuedTransaction.maySuspend(command)
                : slots.size() > 1 || Preparation.elementsWanted(command, request) > 1;
    }

    private static Set<Integer> slots(Command command, Request request) {
        Set<Integer> slots = new LinkedHashSet<>();
        KeyPositions.forEach(command, request, index -> {
            if (request.size(index) <= Key.MAX_USER_KEY_SIZE) {
                slots.add(HashSlot.of(request.array(), request.offset(index), request.size(index)));
            }
        });
        return slots;
    }

    /**
     * What comes next waits for these. Those of slots with watched keys go one by one, before the others.
     *
     * @param changed slots that the transaction has changed by then
     */
    private void close(Map<Place, Share> open, Set<Integer> changed) {
        List<Share> others = new ArrayList<>();
        open.forEach((place, group) -> {
            if (changed.add(place.slot)) {
                group.watched = watchedIn(place.slot);
            }
            if (group.watched.isEmpty()) {
                others.add(group);
            } else {
                stages.add(List.of(group));
            }
        });
        if (!others.isEmpty()) {
            stages.add(others);
        }
        open.clear();
    }

    private static int slotOf(WatchedKey key) {
        return new Key().set(key.database(), key.key()).slot();
    }

    private Set<Integer> watchedSlots() {
        return watched.stream().map(TransactionParts::slotOf).collect(Collectors.toSet());
    }

    private List<WatchedKey> watchedIn(int slot) {
        return watched.stream().filter(each -> slotOf(each) == slot).toList();
    }

    @Override
    public List<Part> next(List<byte[]> answers) {
        if (!hasLooked) {
            hasLooked = true;
            if (!watched.isEmpty()) {
                return watchedSlots().stream().map(slot -> new Part(0, true, List.of(), watchedIn(slot))).toList();
            }
        } else if (next == 0) {
            for (byte[] answer : answers) {
                if (Parts.isError(answer) || PartMessages.elements(answer) == null) {
                    reply = answer;
                    return List.of();
                }
            }
        } else if (!take(stages.get(next - 1), answers)) {
            return List.of();
        }
        if (next == stages.size()) {
            reply = join();
            return List.of();
        }
        return stages.get(next++).stream().map(Share::part).toList();
    }

    /** Puts replies into their places; false when it is over before the end. */
    private boolean take(List<Share> stage, List<byte[]> answers) {
        for (int i = 0; i < stage.size(); i++) {
            Share group = stage.get(i);
            byte[] answer = answers.get(i);
            List<byte[]> each =
                    group.isAlone ? List.of(answer) : Parts.isError(answer) ? null : PartMessages.elements(answer);
            if (each == null && !Parts.isError(answer)) {
                reply = hasChanged ? HALF : answer;
                return false;
            }
            for (int j = 0; j < group.places.size(); j++) {
                // One that was not carried out at all is answered so for each of its commands.
                replies[group.places.get(j)] = each == null ? answer : each.get(j);
            }
        }
        hasChanged = true;
        return true;
    }

    private byte[] join() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(PartMessages.ascii("*" + replies.length + "\r\n"));
        for (byte[] each : replies) {
            all.writeBytes(each);
        }
        return all.toByteArray();
    }

    @Override
    public byte[] reply() {
        return Arrays.equals(reply, NULL_IN_RESP2) ? Job.nothingReply(protocolVersion) : reply;
    }
}
