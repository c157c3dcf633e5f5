package io.ringtail.cluster.election;

import io.ringtail.cluster.election.Voter.Step;
import io.ringtail.cluster.election.Voter.Vote;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replication.LogEntry;
import io.ringtail.cluster.replication.Verdict;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One step of an {@link Election}: one message to each replica, for all shards at once. Confined to its loop. */
final class Poll implements Calls.Callback {

    /** How long shards that have their majority wait for those that have not. */
    private static final long STRAGGLER_MILLIS = 100;

    /** An entry that a replica holds. */
    record Told(LogEntry entry, boolean isCommitted) {}

    /** What the replicas have said of one shard. */
    private static final class Tally {
        final List<Long> voters = new ArrayList<>(3);
        final int majority;
        int trusted;
        int refused;

        Tally(int majority) {
            this.majority = majority;
        }

        boolean mayWinNextTime() {
            return trusted + refused >= majority;
        }
    }

    final Set<Shard> won = new LinkedHashSet<>();

    private final Candidate candidate;
    private final ShardLoop at;
    private final LocalShards node;
    private final Consumer<Poll> ended;
    private final Map<Long, List<Shards.Seat>> asked = new TreeMap<>();
    private final Shards shards;
    private final Map<Shard, Tally> tallies = new HashMap<>();
    private final List<Told> told = new ArrayList<>();

    /** Entries that only replicas with amnesia vouch for. Such a replica may have forgotten that it took one back. */
    private final List<Told> doubtful = new ArrayList<>();

    /** Shards that were won only because all their replicas took part. */
    private final Set<Shard> wonByAll = new HashSet<>();

    private final int wantedCount;

    /** From when on a poll that has met refusals may end without its stragglers. */
    private final long retryNanos;

    private boolean isOver;

    private Poll(Candidate candidate, Shards shards, int wantedCount, long stoodMillis, Consumer<Poll> ended) {
        this.shards = shards;
        this.at = candidate.at();
        this.candidate = candidate;
        this.node = at.node;
        this.wantedCount = wantedCount;
        retryNanos = at.nanosIn(stoodMillis);
        this.ended = ended;
    }

    /** @param stoodMillis how long the candidate has tried before this election */
    static void begin(Candidate candidate, Shards shards, Step step, long term, Collection<Shard> wanted,
            long stoodMillis, Consumer<Poll> ended) {
        Poll poll = new Poll(candidate, shards, wanted.size(), stoodMillis, ended);
        for (Shard shard : wanted) {
            Shards.Seat seat = Objects.requireNonNull(shards.seat(shard.id));
            seat.candidates().forEach(member -> poll.asked.computeIfAbsent(member, _ -> new ArrayList<>()).add(seat));
        }
        poll.asked.entrySet().removeIf(each -> {
            MessageWriter message = Calls.begin(new MessageWriter(), MessageType.ELECT);
            Step asked = step.knownTo(poll.versionOf(each.getKey()));
            message.writeLong(shards.ring.epoch()).writeByte(asked.ordinal()).writeLong(term);
            each.getValue().forEach(seat -> message.writeLong(seat.shard().id));
            return !poll.send(each.getKey(), message);
        });
        poll.at.later(poll.asked.isEmpty() ? 0 : poll.at.patienceMillis(), poll::end);
    }

    private int versionOf(long memberId) {
        return memberId == node.selfId ? node.protocolVersion : at.calls.version(memberId);
    }

    private boolean send(long memberId, MessageWriter message) {
        if (memberId != node.selfId) {
            return at.speaksWith(memberId) && at.calls.send(memberId, message, at.patienceMillis(), this);
        }
        ReplyPath self = new ReplyPath() {
            @Override
            public long memberId() {
                return memberId;
            }

            @Override
            public void send(byte[] answer, int offset, int size) {
                MessageReader in = behindId(Arrays.copyOfRange(answer, offset, offset + size));
                at.later(0, () -> replied(memberId, MessageType.ELECT_REPLY, in));
            }
        };
        candidate.voter().elect(self, 0, behindId(message.toByteArray()));
        return true;
    }

    private static MessageReader behindId(byte[] message) {
        return new MessageReader().wrap(message, 1 + Long.BYTES, message.length - 1 - Long.BYTES);
    }

    @Override
    public void replied(long memberId, MessageType type, MessageReader in) {
        if (!isOver && Verdict.read(memberId, in, node.ringView) == Verdict.ACCEPTED) {
            int size = in.remaining();
            int from = in.skip(size);
            MessageReader kept = new MessageReader().wrap(Arrays.copyOfRange(in.array(), from, from + size), 0, size);
            node.locked(() -> count(memberId, kept));
        } else {
            asked.getOrDefault(memberId, List.of()).forEach(seat -> tallyOf(seat).refused++);
        }
        failed(memberId, false);
    }

    private void count(long memberId, MessageReader in) {
        long hlc = in.readLong();
        node.clock.observe(node.has(Flaw.CLOCK_NOT_TOLD) ? 0 : hlc);
        node.sawTerm(in.readLong());
        boolean hasLearnt = false;
        List<Shards.Seat> granted = new ArrayList<>();
        Set<Shard> forgotten = new HashSet<>();
        for (Shards.Seat seat : asked.getOrDefault(memberId, List.of())) {
            Vote vote = Vote.values()[in.readVarint(Vote.values().length - 1)];
            if (vote == Vote.GRANTED_WITH_AMNESIA) {
                forgotten.add(seat.shard());
            }
            // A leader that cannot go above a replica's clock could write beneath what that replica holds.
            if (vote != Vote.REFUSED && !node.clock.isTooFarAhead(hlc)) {
                granted.add(seat);
            } else {
                tallyOf(seat).refused++;
            }
            hasLearnt |= candidate.log().establish(seat.shard(), in.readLong());
        }
        if (hasLearnt) {
            candidate.log().termsChanged();
        }
        while (in.remaining() > 0) {
            boolean isCommitted = in.readBoolean();
            LogEntry entry = LogEntry.read(in);
            boolean isSure = isCommitted || Collections.disjoint(forgotten, entry.shards(shards));
            (isSure ? told : doubtful).add(new Told(entry, isCommitted));
        }
        granted.forEach(seat -> tally(seat, memberId, !forgotten.contains(seat.shard())));
    }

    private Tally tallyOf(Shards.Seat seat) {
        return tallies.computeIfAbsent(seat.shard(), _ -> new Tally(seat.council().majority()));
    }

    private void tally(Shards.Seat seat, long memberId, boolean isTrusted) {
        Tally tally = tallyOf(seat);
        tally.voters.add(memberId);
        tally.trusted += isTrusted ? 1 : 0;
        if (tally.trusted >= tally.majority) {
            won.add(seat.shard());
            wonByAll.remove(seat.shard());
        } else if (tally.voters.size() >= tally.majority
                && at.awaited(seat).allMatch(tally.voters::contains)) {
            won.add(seat.shard());
            wonByAll.add(seat.shard());
        }
    }

    /** The entries that the voters hold. Where a majority remembers everything, its word is enough. */
    List<Told> told() {
        List<Told> all = new ArrayList<>(told);
        doubtful.stream().filter(each -> !Collections.disjoint(wonByAll, each.entry.shards(shards))).forEach(all::add);
        return all;
    }

    @Override
    public void failed(long memberId, boolean timedOut) {
        asked.remove(memberId);
        if (asked.isEmpty() || won.size() == wantedCount) {
            end();
        } else {
            awaitStragglers();
        }
    }

    /** A member that has fallen silent is not waited for: those who refused may agree when they are asked again. */
    private void awaitStragglers() {
        boolean hasWon = !won.isEmpty();
        at.later(STRAGGLER_MILLIS, () -> {
            if (isOver || hasWon || asked.keySet().stream().noneMatch(at::reaches) || prefersRetry()) {
                end();
            } else {
                awaitStragglers();
            }
        });
    }

    /**
     * A member that is reached may be busy for seconds, and is not needed if those who refused agree the next time. But
     * they may refuse for good, and that member may be far away. So each try waits as long as all before it have taken.
     */
    private boolean prefersRetry() {
        return at.isPast(retryNanos) && tallies.values().stream().anyMatch(Tally::mayWinNextTime);
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            at.later(0, () -> ended.accept(this));
        }
    }
}
