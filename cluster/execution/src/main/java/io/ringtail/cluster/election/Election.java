package io.ringtail.cluster.election;

import io.ringtail.cluster.election.Voter.Step;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.replication.EntryListener.Fate;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replication.Draft;
import io.ringtail.cluster.replication.EntryListener;
import io.ringtail.cluster.replication.LogEntry;
import io.ringtail.cluster.replication.Storing;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.sync.TrustPoll;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.WriteKind;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node the leader of some shards, in one term.
 *
 * <ol>
 *   <li>A majority misses the leader, and then promises the term. Each committed entry is known to one of them.
 *   <li>Each open entry that they tell of is finished. If it may not be committed, it is proposed again in this term.
 *       For that its other shards have to promise the term too, so that all of them decide alike. Their leaders are
 *       not deposed at first: the entry's proposer tells its end, or its holders ask those leaders to end their terms.
 *   <li>A majority notes that the term is established. Entries that nobody has told of are void from then on.
 *   <li>The followers tell their stamps, so that the leader knows for which slots it may trust its store.
 * </ol>
 *
 * <p>A shard that fails a step is left out, and the others go on. Confined to its loop.
 */
final class Election {

    final Shards shards;
    long term;
    Set<Shard> won = Set.of();

    private final Candidate candidate;
    private final ShardLoop at;
    private final Predicate<Shard> isOverdue;
    private final long stoodMillis;
    private final Consumer<Election> ended;
    private List<Poll.Told> told = List.of();
    private int unfinished = 1;

    /**
     * @param isOverdue whether a shard has waited long enough for the leaders of its entries' other shards
     * @param stoodMillis how long the candidate has tried before
     */
    Election(Candidate candidate, Shards shards, Predicate<Shard> isOverdue, long stoodMillis,
            Consumer<Election> ended) {
        this.isOverdue = isOverdue;
        this.stoodMillis = stoodMillis;
        this.candidate = candidate;
        this.at = candidate.at();
        this.shards = shards;
        this.ended = ended;
    }

    void begin(Collection<Shard> wanted) {
        poll(Step.PROBE, wanted, missed -> {
            term = Math.max(Shards.firstTerm(shards.ring.epoch()), at.node.sawTerm(0) + 1);
            // If keys have got other shards meanwhile, the term may be one of theirs.
            boolean isOvertaken = at.node.shards().lastFormerTerm != shards.lastFormerTerm;
            poll(Step.PROMISE, isOvertaken ? List.of() : missed.won, this::promised);
        });
    }

    private void poll(Step step, Collection<Shard> of, Consumer<Poll> then) {
        Poll.begin(candidate, shards, step, term, of, stoodMillis, then);
    }

    private void promised(Poll poll) {
        won = poll.won;
        told = at.node.has(Flaw.ENTRIES_NOT_ADOPTED) ? List.of() : poll.told();
        Set<Shard> others = new LinkedHashSet<>();
        open().stream().filter(each -> !each.isCommitted()).forEach(each -> others.addAll(each.entry().shards(shards)));
        boolean deposes = others.stream().filter(won::contains).anyMatch(isOverdue);
        // Voters would take this node's own claim for one that it has given up.
        others.removeIf(shard -> won.contains(shard) || (!deposes && at.node.routes().of(shard) != null));
        poll(deposes ? Step.DEPOSE : Step.PROMISE, others, ofOthers -> {
            ofOthers.won.addAll(won);
            open().forEach(each -> finish(each, ofOthers.won));
            finished(List.of());
        });
    }

    /** Each once, however many replicas have told of it. */
    private Collection<Poll.Told> open() {
        Map<ByteBuffer, Poll.Told> open = new LinkedHashMap<>();
        for (Poll.Told each : told) {
            LogEntry entry = each.entry();
            boolean isOpen = !entry.isSettled(shards) || at.node.has(Flaw.VOID_ENTRY_ADOPTED);
            if (isOpen && !Collections.disjoint(won, entry.shards(shards))) {
                ByteBuffer changes =
                        ByteBuffer.wrap(entry.body, entry.changesOffset(), entry.end - entry.changesOffset());
                open.merge(changes, each, (one, other) -> one.isCommitted() ? one : other);
            }
        }
        return open.values();
    }

    private void finish(Poll.Told open, Set<Shard> promised) {
        List<Shard> touched = open.entry().shards(shards);
        WriteGroup nobody = new WriteGroup();
        Consumer<@Nullable Failure> done = failure -> finished(failure == null ? List.of() : touched);
        unfinished++;
        if (open.isCommitted()) {
            Storing.begin(at, open.entry(), null, ConsistencyLevel.QUORUM, WriteKind.URGENT, nobody, done);
        } else if (!promised.containsAll(touched)) {
            finished(touched);
        } else {
            Draft draft = candidate.proposer().draft(shards, ConsistencyLevel.QUORUM);
            touched.forEach(shard -> draft.fence(shard, term));
            draft.adopt(open.entry());
            candidate.proposer().propose(draft, new EntryListener() {
                @Override
                public WriteGroup group() {
                    return nobody;
                }

                @Override
                public void ended(Fate fate, @Nullable Failure failure) {
                    done.accept(failure);
                }
            });
        }
    }

    private void finished(List<Shard> lost) {
        lost.forEach(won::remove);
        if (--unfinished == 0) {
            poll(Step.ESTABLISH, won, established -> {
                won = established.won;
                // Before it serves: the first write of a slot that it does not trust would end the slot's sync.
                TrustPoll trust = new TrustPoll(at, shards);
                won.forEach(shard -> trust.add(shard, term));
                trust.begin(() -> ended.accept(this));
            });
        }
    }
}
