package io.ringtail.simulation.old;

import io.ringtail.protocol.client.Reply;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The only client of an old run. It keeps the {@link KeyModel}, and proves {@value #CHECKER}: each read at any node
 * gives what one Redis would give. Confined to the world's thread.
 */
final class ModelClient {
    static final String CHECKER = "KeysMatchModel";

    /** A command may go by a time this far from the client's. */
    private static final long MARGIN_MILLIS = 5;

    private static final long RETRY_MILLIS = 20;
    private static final int ATTEMPTS_MAX = 1000;

    private final AgingCluster cluster;
    private final Requester requester;
    private final Journal journal;
    private KeyModel model = KeyModel.EMPTY;
    private int resetCount;

    ModelClient(AgingCluster cluster, Requester requester, Journal journal) {
        this.cluster = cluster;
        this.requester = requester;
        this.journal = journal;
    }

    KeyModel model() {
        return model;
    }

    /** How often keys in an unknown state were overwritten and deleted. */
    int resetCount() {
        return resetCount;
    }

    /**
     * Makes a change through a node.
     *
     * @param requests the commands of the edit, in any of their forms
     * @param heal ends all faults, and waits until an unknown outcome is decided
     */
    void apply(int index, Edit edit, List<String> requests, Runnable heal) {
        long fromMillis = cluster.nowMillis() - MARGIN_MILLIS;
        List<String> errors = send(index, edit.keys(), requests);
        if (!errors.isEmpty()) {
            heal.run();
        }
        boolean isDone = errors.isEmpty()
                || difference(index, edit.result(), edit.keys()).isEmpty();
        long throughMillis = cluster.nowMillis() + MARGIN_MILLIS;
        if (model.expiresBetween(edit.keys(), fromMillis, throughMillis)
                || edit.result().expiresBetween(edit.keys(), fromMillis, throughMillis)
                || (throughMillis - fromMillis >= Edits.SHORT_LIFE_MILLIS_MIN && edit.setsExpiry())) {
            // Nobody knows on which side of the expiry the commands have run.
            delete(index, edit.keys(), heal);
        } else if (!errors.stream().allMatch(Requester::isOfTrouble)) {
            throw new BrokenPromise(CHECKER, edit.keys().getFirst(), "a valid command fails: " + errors);
        } else if (isDone) {
            model = edit.result();
        } else if (edit.keys().stream().allMatch(KeyPool::isStrict)) {
            compare(index, edit.keys());
        } else {
            // Without a leader, a failed command may be done in part.
            delete(index, edit.keys(), heal);
        }
    }

    private void delete(int index, List<String> keys, Runnable heal) {
        // A plain value replaces even the parts that DEL has not seen.
        List<String> commands = keys.stream()
                .flatMap(key -> Stream.of("SET " + key + " 0", "DEL " + key))
                .toList();
        cluster.await("keys are deleted", () -> {
            boolean isDeleted = send(index, keys, commands).isEmpty();
            if (!isDeleted) {
                heal.run();
            }
            return isDeleted;
        });
        model = model.without(keys);
        resetCount++;
    }

    private List<String> send(int index, List<String> keys, List<String> requests) {
        List<String> errors = requester.ask(cluster.node(index), requests).stream()
                .flatMap(Requester::errors)
                .toList();
        journal.note(
                keys, "n" + index + ": " + String.join("; ", requests) + (errors.isEmpty() ? "" : " -> " + errors));
        return errors;
    }

    void compare(int index, List<String> keys) {
        difference(index, model, keys).ifPresent(broken -> {
            throw broken;
        });
    }

    /** Also proves that a scan meets just the keys that exist. */
    void compareScan(int index, List<String> keys) {
        long nowMillis = cluster.nowMillis();
        // Of the commands that scan, only a script gets a thread in the simulation.
        Reply reply = requester
                .ask(cluster.node(index), List.of("EVAL return(redis.call('KEYS','*')) 0"))
                .getFirst();
        if (reply instanceof Reply.Failure failure) {
            throw new BrokenPromise("HealedClusterServes", "a scan", failure.text());
        }
        List<String> met = Requester.words(Probe.text(reply));
        for (String key : keys) {
            boolean exists = model.get(key, nowMillis) != null;
            // The pointer of a hash outlives the hash's last field, until its inode is collected.
            boolean mayLinger = !exists && model.lastType(key) == ValueType.HASH && key.contains("{");
            if (exists != met.contains(key) && !mayLinger && !isExpiring(model, key, nowMillis)) {
                throw new BrokenPromise(CHECKER, key, "a scan at n" + index + (exists ? " misses it" : " meets it"));
            }
        }
    }

    private boolean isExpiring(KeyModel expected, String key, long fromMillis) {
        return expected.expiresBetween(List.of(key), fromMillis - MARGIN_MILLIS, cluster.nowMillis() + MARGIN_MILLIS);
    }

    /** Reads a key again if it has expired during the read, or if the cluster could not answer. */
    private Optional<BrokenPromise> difference(int index, KeyModel expected, List<String> keys) {
        List<String> open = keys;
        String trouble = "";
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            long nowMillis = cluster.nowMillis();
            List<List<Probe>> probes =
                    open.stream().map(key -> expected.probes(key, nowMillis)).toList();
            List<String> commands =
                    probes.stream().flatMap(List::stream).map(Probe::command).toList();
            Iterator<Reply> replies =
                    requester.ask(cluster.node(index), commands).iterator();
            Set<String> again = new TreeSet<>();
            for (int i = 0; i < open.size(); i++) {
                String key = open.get(i);
                for (Probe probe : probes.get(i)) {
                    Reply reply = replies.next();
                    Optional<String> mistake = probe.mistakeIn(reply);
                    if (mistake.isEmpty()) {
                        continue;
                    }
                    trouble = "at n" + index + " " + mistake.get();
                    if (Requester.errors(reply).noneMatch(Requester::isOfTrouble)
                            && !isExpiring(expected, key, nowMillis)) {
                        return Optional.of(new BrokenPromise(CHECKER, key, trouble));
                    }
                    again.add(key);
                }
            }
            if (again.isEmpty()) {
                return Optional.empty();
            }
            open = List.copyOf(again);
            cluster.pass(RETRY_MILLIS);
        }
        throw new BrokenPromise("HealedClusterServes", open.getLast(), trouble);
    }
}
