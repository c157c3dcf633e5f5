package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;

/**
 * Reads the keys of a proposal at a majority before this node forgets it unstored. Confined to its loop.
 *
 * <p>Other replicas show a committed entry before a majority has stored it. A later read must find the entry, and may
 * rely on this node for that: its other replica may have answered just before it got the entry. So this node cannot
 * simply drop what it has accepted. The proposal is void or in the stores of a majority by now, and the read tells.
 */
final class EntryFetch {

    private static final int READS_MAX = 32;
    private static final long RETRY_MILLIS = 100;

    private final ShardLoop at;
    private final LocalShards node;
    private final EntryLog log;
    private final EntryLog.Held held;
    private final ArrayDeque<Key> missing = new ArrayDeque<>();
    private int reading;

    /** Whether one of the latest reads has succeeded. */
    private boolean hasFetched;

    EntryFetch(ShardLoop at, EntryLog log, EntryLog.Held held) {
        this.log = log;
        this.at = at;
        this.node = at.node;
        this.held = held;
    }

    void begin() {
        if (log.find(held.id) != held) {
            return;
        }
        Shards shards = node.shards();
        ChangeCursor change = new ChangeCursor();
        for (LogEntry entry : LogEntry.allOf(held.body)) {
            // No replica shows chunks or a clearing by its stamp.
            for (change.of(entry); node.isActive() && entry.chunks() == null && change.next(); ) {
                if (change.kind != ChangeCursor.CLEAR && shards.isReplicated(change.key) && !isStored(change)) {
                    missing.add(new Key().setEncoded(change.key.bytes(), 0, change.key.size()));
                }
            }
        }
        // This node's next state of such a key claims to know this one, also if it is written without a leader.
        for (Chunks.State state : held.ownStates) {
            if (node.isActive() && shards.isReplicated(state.key()) && !isStored(state)) {
                missing.add(state.key());
            }
        }
        readNext();
    }

    private boolean readOwn(Key key, Record into) {
        try {
            return at.data.readVersions(key, into);
        } catch (UncheckedIOException e) {
            // The read at a majority asks other replicas.
            return false;
        }
    }

    private boolean isStored(Chunks.State state) {
        Record own = new Record();
        return readOwn(state.key(), own) && new Digest().set(own).covers(state.versions());
    }

    private boolean isStored(ChangeCursor change) {
        Record own = new Record();
        if (!readOwn(change.key, own)) {
            return false;
        }
        if (change.kind == ChangeCursor.RECORD) {
            return new Digest().set(own).covers(new Digest().set(change.record));
        }
        return own.hasValue()
                && !own.isCausal()
                && Record.compareVersion(own.hlc(), own.actor(), change.patch.hlc(), change.patch.actor()) >= 0;
    }

    private void readNext() {
        hasFetched = false;
        if (missing.isEmpty()) {
            log.forget(held.id);
            return;
        }
        reading = Math.min(READS_MAX, missing.size());
        for (int i = reading; i > 0; i--) {
            read(missing.remove());
        }
    }

    private void read(Key key) {
        at.readForEntry(key, (found, failure) -> {
            if (failure != null) {
                missing.add(key);
            } else if (found.isEmpty()) {
                hasFetched = true;
            } else {
                node.locked(Stripes.of(key), () -> store(key, found));
            }
            if (--reading == 0) {
                goOn();
            }
        });
    }

    private void store(Key key, Record found) {
        at.quorums.beginTurn();
        if (new Admission(at).admit(node.selfId, node.ringView.ring().epoch()) != Verdict.ACCEPTED) {
            missing.add(key);
            return;
        }
        hasFetched = true;
        try {
            at.data.apply(key, found);
        } catch (UncheckedIOException e) {
            // The store has reported the damage, and reads of the key fail here anyway.
        }
    }

    private void goOn() {
        if (hasFetched) {
            at.later(0, this::readNext);
            return;
        }
        // A key may lack its majority for long, and the other keys need not wait for it.
        at.later(
                0, () -> log.narrow(held, missing.stream().mapToLong(Key::token).toArray()));
        at.later(RETRY_MILLIS, this::retry);
    }

    private void retry() {
        if (log.find(held.id) == held) {
            missing.removeIf(key -> !node.isActive() || !node.shards().isReplicated(key));
            readNext();
        }
    }
}
