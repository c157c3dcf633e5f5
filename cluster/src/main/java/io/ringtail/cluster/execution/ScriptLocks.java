package io.ringtail.cluster.execution;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a script in a cluster the lock of every slot that it touches, each from the slot's primary. Belongs to a
 * {@link Fetcher}; confined to its loop.
 *
 * <p>A script waits for locks only before it runs, and in the order of the slots. A lock that it needs on the way is
 * only tried. If that fails, the script lets go of all, and starts again with this slot among those that it waits for.
 * So there is no deadlock.
 */
final class ScriptLocks implements KeyGuard {
    /** The locks of one attempt, beside {@link Fetched#lockedSlot}. */
    static final class Held {
        final BitSet slots = new BitSet();
        final List<Runnable> releases = new ArrayList<>();
        @Nullable Key toTry;
        boolean wasRefused;
        @Nullable String failure;
    }

    private final Execution execution;
    private final Peers peers;

    ScriptLocks(Execution execution, Peers peers) {
        this.execution = execution;
        this.peers = peers;
    }

    @Override
    public void reads(Key key) {
        ClientState client = execution.client;
        Fetched fetched = client.fetched;
        if (fetched.holds(key.slot())) {
            // The client's earlier commands on a key that is not declared must not be overtaken either.
            if (client.unsettled.hasWrite(key) || client.unsettled.hasRead(key)) {
                throw Restart.Reason.LATER.restart();
            }
            return;
        }
        Held held = held(fetched);
        if (held.failure != null) {
            throw new QuorumException(held.failure);
        }
        Key kept = new Key().set(key.database(), key.userKey());
        client.attempt.scripts().undeclared.putIfAbsent(key.slot(), kept);
        if (!fetched.isLocked() || held.wasRefused) {
            throw Restart.Reason.LOCK.restart();
        }
        held.toTry = kept;
        throw Restart.Reason.FETCH.restart();
    }

    @Override
    public void writes(@Nullable Key key) {
        if (key == null) {
            // It may be repeated with a later time, and would void the script's later writes.
            throw new QuorumException("ERR a script of a cluster cannot clear a database");
        }
        reads(key);
    }

    private static Held held(Fetched of) {
        if (of.scriptLocks == null) {
            of.scriptLocks = new Held();
        }
        return of.scriptLocks;
    }

    /** Tries the lock that the last attempt has missed; false when it has missed none. */
    boolean tryMissing(ClientState client) {
        Held held = client.fetched.scriptLocks;
        Key key = held == null ? null : held.toTry;
        if (held == null || key == null) {
            return false;
        }
        held.toTry = null;
        lock(client, List.of(key).iterator(), false, client.fetched.resume);
        return true;
    }

    /** Takes the locks of the keys' slots one by one. {@code then} runs later, also if one was not had. */
    void lock(ClientState client, Iterator<Key> keys, boolean waits, Runnable then) {
        Held held = held(client.fetched);
        Key key = keys.next();
        Consumer<Boolean> told = isGranted -> {
            if (client.fetched.scriptLocks != held) {
                return;
            }
            held.slots.set(key.slot(), isGranted);
            held.wasRefused = !isGranted;
            if (!isGranted && waits && held.failure == null) {
                held.failure = "TRYAGAIN the lock of slot " + key.slot() + " could not be had; nothing was written";
            }
            peers.quorums().beginTurn();
            if (isGranted && keys.hasNext()) {
                lock(client, keys, waits, then);
            } else {
                then.run();
            }
        };
        try {
            long primary = execution.forwarder().primary(client, key);
            held.releases.add(peers.forwarding().lock(primary, key.slot(), waits, told));
        } catch (QuorumException e) {
            held.failure = e.getMessage();
            peers.loop().execute(() -> told.accept(false));
        }
    }

    /** Lets go once the writes have their quorums: the next holder may be on another node. */
    static void release(Fetched of, @Nullable WriteGroup writes) {
        Held held = of.scriptLocks;
        of.scriptLocks = null;
        if (held != null && writes != null && !writes.isDone()) {
            writes.whenDone(() -> held.releases.forEach(Runnable::run));
        } else if (held != null) {
            held.releases.forEach(Runnable::run);
        }
    }
}
