package io.ringtail.cluster.replication;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.engine.Notes;
import io.ringtail.engine.commitlog.SpillNote;
import io.ringtail.engine.lock.WriteLock;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What this node has promised and accepted: the terms of all shards, and the proposals that may not be in the stores of
 * a majority yet. Both are notes in the commit log.
 *
 * <p>Entries have no order. An entry holds its locks until a majority has stored it, so no other one builds on it
 * before.
 *
 * <p>One for each node. Terms change, and all proposals are looked at, under the store's whole write lock. One
 * proposal is accepted and forgotten under its own stripes.
 */
public final class EntryLog {

    /** The note with the terms: shard, promised and established, eight bytes each. Other ids are of proposals. */
    static final long TERMS = 0;

    static final class Held {
        final long id;
        final byte[] body;

        /** One of its own stripes. */
        final long stripe;

        /** 0 when it will not say how the proposal has ended. */
        long proposerId;

        /** How often {@link OpenProposals} has met it. Time in which this node stands still does not count. */
        int looks;

        /** Of its entries; each takes a while to be stored. */
        int chunkCount;

        boolean wasTold;

        /** Whether its proposer has said that nobody has committed it, or will. No candidate need hear of it then. */
        volatile boolean isRetracted;

        /** Those that this node has made for its chunks. The body does not name them. */
        volatile List<Chunks.State> ownStates = List.of();

        /** Whether this node has stored it from this copy. */
        volatile boolean isStored;

        /** Whether it has ended, and an {@link EntryFetch} will have it forgotten. */
        volatile boolean isRetired;
        private UnappliedKeys.@Nullable Mark mark;

        private Held(long id, byte[] body, long stripe) {
            this.stripe = stripe;
            this.id = id;
            this.body = body;
        }
    }

    /** Count the proposals that are held or applied: before each, and after it. */
    final AtomicLong changesBegun = new AtomicLong();

    final AtomicLong changesEnded = new AtomicLong();

    /** How often the terms have been logged. Each election adds to it at the nodes that hear of it. */
    public final AtomicLong termChanges = new AtomicLong();

    private volatile @Nullable Consumer<Held> fetch;
    private final LocalShards node;
    private final Notes notes;

    /** Under some stripes, also guarded by this. */
    private final Map<Long, Held> held = new LinkedHashMap<>();

    /** May be read without the lock, which a worker of a node alone can hold for long. */
    volatile boolean isEmpty = true;

    public EntryLog(LocalShards node, Notes notes) {
        this.node = node;
        this.notes = notes;
    }

    public void replay() {
        notes.all().forEach((id, note) -> {
            if (id == SpillNote.ID) {
                return;
            }
            if (id != TERMS) {
                node.clock.restore(LogEntry.longAt(note, LogEntry.NEWEST_OFFSET));
                hold(id, note, LogEntry.allOf(note), 0).isStored = note[0] == LogEntry.APPLY;
                return;
            }
            MessageReader in = new MessageReader().wrap(note, 0, note.length);
            while (in.remaining() > 0) {
                Shard shard = node.shard(in.readLong());
                shard.restore(in.readLong(), in.readLong());
                node.sawTerm(shard.promised());
            }
        });
    }

    /** @param fetch has a retired proposal forgotten, once the store has what a majority has of its keys */
    void fetchWith(Consumer<Held> fetch) {
        this.fetch = fetch;
    }

    /** Needs no lock. */
    public boolean isEmpty() {
        return isEmpty;
    }

    /** Comes before reads of the store; see {@link #hasChangedSince}. */
    public long changeCount() {
        return changesEnded.get();
    }

    /** Whether a proposal has been held or applied since a count was taken, or was being applied then. */
    public boolean hasChangedSince(long count) {
        return changesBegun.get() != count;
    }

    /** How many proposals this node holds that have a change up to a time. */
    public long heldThrough(long hlc) {
        return node.store.writeLock().callLocked(() -> all().stream()
                .filter(held -> LogEntry.longAt(held.body, LogEntry.OLDEST_OFFSET) <= hlc)
                .count());
    }

    // ---- terms

    /** Returns whether that is news. Then {@link #termsChanged} has to follow. */
    public boolean establish(Shard shard, long term) {
        if (term <= shard.established()) {
            return false;
        }
        shard.establish(term);
        node.sawTerm(term);
        return true;
    }

    public void termsChanged() {
        termChanges.incrementAndGet();
        MessageWriter terms = new MessageWriter();
        for (Shards.Seat seat : node.shards().seats) {
            terms.writeLong(seat.shard().id).writeLong(seat.shard().promised()).writeLong(seat.shard().established());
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
                    retire(each.id);
                }
            }
        }
    }

    boolean refuses(List<LogEntry> entries) {
        Amnesia amnesia = node.ringView.amnesia();
        Shards shards = node.shards();
        for (LogEntry entry : entries) {
            for (int i = 0; i < entry.fenceCount; i++) {
                if (shards.isOver(entry.shardId(i), entry.term(i))) {
                    return !node.has(Flaw.OLD_TERM_ACCEPTED);
                }
                if (!amnesia.isNone() && mayBeOver(amnesia, shards.seat(entry.shardId(i)), entry.term(i))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * An old copy of the data lacks later promises. So only the terms from an election after the start are safe. That
     * holds for this node's own shards: it has no vote in the others of an entry, and counts toward no majority there.
     */
    private boolean mayBeOver(Amnesia amnesia, Shards.@Nullable Seat seat, long term) {
        if (seat == null || !seat.council().members().contains(node.selfId)) {
            return false;
        }
        Shard shard = seat.shard();
        return amnesia.covers(shard.partition()) && !shard.isReelected() && term != shard.granted();
    }

    // ---- proposals

    synchronized @Nullable Held find(long id) {
        return held.get(id);
    }

    Collection<Held> all() {
        return held.values();
    }

    /** @param abridged the body's short form, or null; see {@link Notes#put(long, byte[], byte[])} */
    Held accept(long id, byte[] body, byte @Nullable [] abridged, List<LogEntry> entries, long proposerId) {
        if (id == TERMS || id == SpillNote.ID) {
            throw new MalformedMessageException("a proposal with the id " + id);
        }
        Held accepted = hold(id, body, entries, proposerId);
        notes.put(id, body, abridged);
        return accepted;
    }

    /** @param proposerId 0 if it is not known */
    private Held hold(long id, byte[] body, List<LogEntry> entries, long proposerId) {
        boolean isOwn = proposerId == node.selfId;
        Held made = new Held(id, body, Long.lowestOneBit(ownStripes(id, entries)));
        made.proposerId = proposerId;
        if (body[0] != LogEntry.APPLY) {
            for (LogEntry entry : entries) {
                made.chunkCount += entry.chunks() instanceof ChunkRecords chunks ? chunks.count : 0;
            }
            made.mark = node.unapplied.add(tokens(entries, isOwn), isOwn || proposerId == 0, made.chunkCount > 0);
            changesBegun.incrementAndGet();
            changesEnded.incrementAndGet();
        }
        synchronized (this) {
            held.put(id, made);
            isEmpty = false;
        }
        node.options.memory().add(body.length);
        return made;
    }

    /** A thread that asks for them may get the whole lock, as when the memtable is full. */
    private long ownStripes(long id, List<LogEntry> entries) {
        WriteLock lock = node.store.writeLock();
        return lock.isStriped() && lock.holdsWhole() ? new ChangeCursor().stripesOf(id, entries) : lock.heldStripes();
    }

    private static long @Nullable [] tokens(List<LogEntry> entries, boolean isOwn) {
        ChangeCursor change = new ChangeCursor();
        long[] tokens = new long[entries.size()];
        int count = 0;
        boolean clears = false;
        for (LogEntry entry : entries) {
            ChunkRecords chunks = entry.chunks();
            if (chunks != null) {
                clears |= chunks.tokens.length == 0;
                tokens = Arrays.copyOf(tokens, tokens.length + chunks.tokens.length);
                System.arraycopy(chunks.tokens, 0, tokens, count, chunks.tokens.length);
                count += chunks.tokens.length;
                continue;
            }
            for (change.of(entry); isOwn ? change.nextToken() : change.next(); ) {
                clears |= change.kind == ChangeCursor.CLEAR;
                if (count == 0 || tokens[count - 1] != change.token) {
                    tokens = count < tokens.length ? tokens : Arrays.copyOf(tokens, 2 * count);
                    tokens[count++] = change.token;
                }
            }
        }
        return clears ? null : Arrays.copyOf(tokens, count);
    }

    /** Reads of its keys go on. The caller holds the proposal's stripes. */
    void stored(Held proposal) {
        proposal.isStored = true;
        unmark(proposal);
    }

    /** Forgets a proposal that a majority has stored, or that is void, as soon as reads cannot miss it any more. */
    void retire(long id) {
        Held known = find(id);
        if (known == null || known.isRetired) {
            return;
        }
        if (known.isStored || node.has(Flaw.DROPPED_UNFETCHED)) {
            forget(id);
        } else {
            known.isRetired = true;
            Objects.requireNonNull(fetch).accept(known);
        }
    }

    /**
     * Forgets the proposals of an old copy that the cluster has finished long ago.
     *
     * @param hlc through which all members have closed since; no member closes while it holds such a proposal
     * @param isElsewhere whether another replica has the outcome, by partition
     */
    public void forgetFinished(long hlc, IntPredicate isElsewhere) {
        node.locked(() -> List.copyOf(all()).stream()
                .filter(each -> LogEntry.longAt(each.body, LogEntry.OLDEST_OFFSET) <= hlc)
                .filter(each -> LogEntry.allOf(each.body).stream()
                        .flatMap(entry -> entry.shards(node.shards()).stream())
                        .anyMatch(shard -> isElsewhere.test(shard.partition())))
                .forEach(this::drop));
    }

    /** Takes the lock, unless the caller has the proposal's stripes. */
    void forget(long id) {
        Held known = find(id);
        if (known != null) {
            node.locked(known.stripe, () -> drop(known));
        }
    }

    private synchronized boolean remove(Held known) {
        boolean wasHeld = held.remove(known.id, known);
        isEmpty = held.isEmpty();
        return wasHeld;
    }

    private void drop(Held gone) {
        if (remove(gone)) {
            notes.remove(gone.id);
            node.options.memory().add(-gone.body.length);
            unmark(gone);
        }
    }

    /** Reads wait for a retired proposal only if their keys have these tokens. */
    void narrow(Held retired, long[] tokens) {
        node.locked(retired.stripe, () -> {
            if (retired.mark != null) {
                node.unapplied.narrow(retired.mark, tokens);
            }
        });
    }

    private void unmark(Held of) {
        if (of.mark != null) {
            node.unapplied.remove(of.mark);
            of.mark = null;
        }
    }

    /** Writes the open entries that touch some shards, each after a byte that says whether it is applied here. */
    public void tell(Set<Shard> wanted, MessageWriter out) {
        Shards shards = node.shards();
        for (Held each : held.values()) {
            for (LogEntry entry : LogEntry.allOf(each.body)) {
                if (entry.hasChanges() && !each.isRetracted && !Collections.disjoint(wanted, entry.shards(shards))) {
                    each.wasTold = true;
                    out.writeBoolean(each.body[0] == LogEntry.APPLY);
                    out.writeRaw(entry.body, entry.offset, entry.end - entry.offset);
                }
            }
        }
    }
}
