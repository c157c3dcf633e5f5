package io.ringtail.cluster.leader;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.engine.Notes;
import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What this node has promised and accepted: the terms of all shards, and the proposals that may not be in the stores of
 * a majority yet. Both are notes in the commit log.
 *
 * <p>Entries have no order. An entry holds its locks until a majority has stored it, so no other one builds on it
 * before.
 *
 * <p>One for each node. Guarded by the store's write lock, which all callers hold.
 */
final class EntryLog {

    /** The note with the terms: shard, promised and established, eight bytes each. Other ids are of proposals. */
    private static final long TERMS = 0;

    static final class Held {
        final long id;
        final byte[] body;

        /** 0 when it will not say how the proposal has ended. */
        long proposerId;

        long sinceNanos;
        boolean wasTold;
        private UnappliedKeys.@Nullable Mark mark;

        private Held(long id, byte[] body) {
            this.id = id;
            this.body = body;
        }
    }

    private final Leadership node;
    private final Notes notes;
    private final Map<Long, Held> held = new LinkedHashMap<>();

    /** May be read without the lock, which a worker of a node alone can hold for long. */
    volatile boolean isEmpty = true;

    private final ChangeCursor change = new ChangeCursor();
    private final Key[] ahead = new Key[ReplicaData.PREFETCH_MAX];

    EntryLog(Leadership node, Notes notes) {
        this.node = node;
        this.notes = notes;
        Arrays.setAll(ahead, _ -> new Key());
    }

    void replay() {
        notes.all().forEach((id, note) -> {
            if (id != TERMS) {
                node.clock.restore(LogEntry.longAt(note, LogEntry.NEWEST_OFFSET));
                hold(id, note, LogEntry.allOf(note));
                return;
            }
            MessageReader in = new MessageReader().wrap(note, 0, note.length);
            while (in.remaining() > 0) {
                Shard shard = node.shard(in.readLong());
                shard.promised = in.readLong();
                shard.established = in.readLong();
                node.sawTerm(shard.promised);
            }
        });
    }

    // ---- terms

    /** Returns whether that is news. Then {@link #termsChanged} has to follow. */
    boolean establish(Shard shard, long term) {
        if (term <= shard.established) {
            return false;
        }
        shard.established = term;
        shard.promised = Math.max(shard.promised, term);
        node.sawTerm(term);
        return true;
    }

    void termsChanged() {
        MessageWriter terms = new MessageWriter();
        for (Shards.Seat seat : node.shards().seats) {
            terms.writeLong(seat.shard().id).writeLong(seat.shard().promised).writeLong(seat.shard().established);
        }
        if (!node.has(Flaw.PROMISE_NOT_LOGGED)) {
            notes.put(TERMS, terms.toByteArray());
        }
        dropSettled(List.copyOf(held.values()));
        node.reconsider();
    }

    void dropSettled(List<Held> some) {
        Shards shards = node.shards();
        for (Held each : some) {
            if (LogEntry.allOf(each.body).stream().allMatch(entry -> entry.isSettled(shards))) {
                if (node.has(Flaw.VOID_ENTRY_ADOPTED)) {
                    unmark(each);
                } else {
                    forget(each.id);
                }
            }
        }
    }

    boolean refuses(List<LogEntry> entries) {
        Shards shards = node.shards();
        for (LogEntry entry : entries) {
            for (int i = 0; i < entry.fenceCount; i++) {
                Shard shard = shards.of(entry.shardId(i));
                if (shard != null && shard.isOver(entry.term(i))) {
                    return !node.has(Flaw.OLD_TERM_ACCEPTED);
                }
            }
        }
        return false;
    }

    // ---- proposals

    @Nullable Held find(long id) {
        return held.get(id);
    }

    Collection<Held> all() {
        return held.values();
    }

    Held accept(long id, byte[] body, List<LogEntry> entries, long proposerId, long nowNanos) {
        if (id == TERMS) {
            throw new MalformedMessageException("a proposal with the id " + id);
        }
        Held accepted = hold(id, body, entries);
        accepted.proposerId = proposerId;
        accepted.sinceNanos = nowNanos;
        notes.put(id, body);
        return accepted;
    }

    private Held hold(long id, byte[] body, List<LogEntry> entries) {
        Held made = new Held(id, body);
        if (body[0] != LogEntry.APPLY) {
            made.mark = node.unapplied.add(tokens(entries));
            node.changes.addAndGet(2);
        }
        held.put(id, made);
        isEmpty = false;
        node.options.memory().add(body.length);
        return made;
    }

    private long @Nullable [] tokens(List<LogEntry> entries) {
        long[] tokens = new long[entries.size()];
        int count = 0;
        boolean clears = false;
        for (LogEntry entry : entries) {
            for (change.of(entry); change.next(); ) {
                clears |= change.kind == ChangeCursor.CLEAR;
                if (count == 0 || tokens[count - 1] != change.key.token()) {
                    tokens = count < tokens.length ? tokens : Arrays.copyOf(tokens, 2 * count);
                    tokens[count++] = change.key.token();
                }
            }
        }
        return clears ? null : Arrays.copyOf(tokens, count);
    }

    /** Puts committed entries into the store. They have whole records only. */
    void apply(List<LogEntry> entries, ReplicaData data) {
        node.changes.incrementAndGet();
        try {
            for (int i = 0; i < entries.size(); i++) {
                if (i % ahead.length == 0 && entries.size() - i > 1) {
                    prefetch(entries.subList(i, Math.min(entries.size(), i + ahead.length)), data);
                }
                for (change.of(entries.get(i)); change.next(); ) {
                    if (change.kind != ChangeCursor.RECORD) {
                        throw new MalformedMessageException("a change of kind " + change.kind + " to apply at once");
                    }
                    data.apply(change.key, change.record);
                }
            }
        } finally {
            node.changes.incrementAndGet();
        }
    }

    private void prefetch(List<LogEntry> entries, ReplicaData data) {
        int count = 0;
        for (LogEntry entry : entries) {
            count += change.of(entry).readFirstKey(ahead[count]) ? 1 : 0;
        }
        data.prefetch(ahead, count, true);
    }

    void forget(long id) {
        Held gone = held.remove(id);
        if (gone != null) {
            notes.remove(id);
            isEmpty = held.isEmpty();
            node.options.memory().add(-gone.body.length);
            unmark(gone);
        }
    }

    private void unmark(Held of) {
        if (of.mark != null) {
            node.unapplied.remove(of.mark);
            of.mark = null;
        }
    }

    /** Writes the open entries that touch some shards, each after a byte that says whether it is applied here. */
    void tell(Set<Shard> wanted, MessageWriter out) {
        Shards shards = node.shards();
        for (Held each : held.values()) {
            for (LogEntry entry : LogEntry.allOf(each.body)) {
                if (entry.hasChanges() && !Collections.disjoint(wanted, entry.shards(shards))) {
                    each.wasTold = true;
                    out.writeBoolean(each.body[0] == LogEntry.APPLY);
                    out.writeRaw(entry.body, entry.offset, entry.end - entry.offset);
                }
            }
        }
    }
}
