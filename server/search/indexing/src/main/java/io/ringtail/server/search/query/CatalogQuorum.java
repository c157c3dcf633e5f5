package io.ringtail.server.search.query;

import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node that has missed a change of the catalog from answering by the old one. A change is acknowledged when a
 * majority of the members has learned it. A reader goes on when a majority has nothing newer than its own node. The two
 * majorities share a member.
 *
 * <p>Safe for concurrent use; the work is done on the loop of {@link Searches}.
 *
 * <p>A search by the index's own name need not ask, because a replica with a newer catalog counts for no quorum. For
 * that, a change of an existing index also has to reach half of the replicas of one of its partitions.
 */
public final class CatalogQuorum {
    private static final int PAUSE_MILLIS_MAX = 50;

    /** For a change to reach a member. */
    private static final long SPREAD_NANOS_MAX = 5_000_000_000L;

    /** For links to come up. The clients of a node that is cut off should soon try another. */
    private static final long LINKS_NANOS_MAX = 1_000_000_000L;

    /** Whether a member has what a {@link CatalogQuestion} asks for. */
    enum Answer {
        HAS,
        LACKS,
        NONE
    }

    /** What the members have answered so far. */
    private record Poll(Topology topology, Map<Long, Answer> answers) {
        boolean isOver() {
            return answers.size() == topology.members().size();
        }

        boolean any(Answer answer) {
            return answers.containsValue(answer);
        }

        boolean most(Answer answer) {
            return topology.electorate().isQuorum(memberId -> answers.get(memberId) == answer);
        }
    }

    private record Waiter(CompletableFuture<Void> done, long sinceNanos) {}

    private final DataLoop links;
    private final Indexes indexes;
    private final Placements placements;
    private final SearchMessages messages;

    /** The readers that the next poll is for. One that is under way may have been answered before they came. */
    private final List<Waiter> readers = new ArrayList<>();

    private boolean isConfirming;

    CatalogQuorum(DataLoop links, Indexes indexes, Placements placements, SearchMessages messages) {
        this.links = links;
        this.indexes = indexes;
        this.placements = placements;
        this.messages = messages;
    }

    // ---- changing

    /**
     * Completes when a change may be acknowledged. It waits a few seconds for all members that can be reached, because
     * a reader at a weak level asks nobody.
     *
     * @param changed the index whose definition is outdated now; null for a new index and for aliases
     */
    public CompletableFuture<Void> whenSpread(long version, @Nullable SearchIndex changed) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        links.loop()
                .execute(() -> awaitSpread(
                        version, changed, new Waiter(done, links.loop().nanoTime())));
        return done;
    }

    private void awaitSpread(long version, @Nullable SearchIndex changed, Waiter writer) {
        var unused = poll(CatalogQuestion.forVersion(version), Poll::isOver).thenAccept(poll -> {
            boolean isLate = waitedNanos(writer) > SPREAD_NANOS_MAX;
            boolean isKnown = poll.most(Answer.HAS) && (changed == null || stopsSearches(poll, changed));
            if (isKnown && (!poll.any(Answer.LACKS) || isLate)) {
                writer.done.complete(null);
            } else if (isLate) {
                writer.done.completeExceptionally(new SearchException(
                        "NOREPLICAS the outcome is unknown: too few members have heard of the change of the index"));
            } else {
                links.loop().schedule(() -> awaitSpread(version, changed, writer), pauseMillis(writer));
            }
        });
    }

    /**
     * Whether one of the index's partitions has no majority of replicas that lack the change. A majority of the members
     * does not ensure that for an index under one hash tag, or in some of the data centers.
     */
    private boolean stopsSearches(Poll poll, SearchIndex changed) {
        Ring ring = links.node().ring();
        IndexPlacement placement = placements.of(ring, changed.definition().prefixes());
        Predicate<ReplicaSet> halfHaveIt = replicas -> {
            long having = Arrays.stream(replicas.preference(), 0, replicas.countBefore())
                    .mapToObj(ring.topology().members()::get)
                    .filter(member -> poll.answers.get(member.id()) == Answer.HAS)
                    .count();
            return 2 * having >= replicas.countBefore();
        };
        return placement == null || !placement.partitionsWhere(halfHaveIt).isEmpty();
    }

    // ---- reading

    /** Completes when this node has every change that was acknowledged before the call. */
    public CompletableFuture<Void> whenCurrent() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        links.loop().execute(() -> {
            readers.add(new Waiter(done, links.loop().nanoTime()));
            if (!isConfirming) {
                confirm();
            }
        });
        return done;
    }

    private void confirm() {
        isConfirming = !readers.isEmpty();
        if (!isConfirming) {
            return;
        }
        int askedCount = readers.size();
        var unused = poll(CatalogQuestion.forNewerThan(indexes), poll -> poll.most(Answer.LACKS))
                .thenAccept(poll -> conclude(poll, readers.subList(0, askedCount)));
    }

    private void conclude(Poll poll, List<Waiter> asked) {
        if (poll.most(Answer.LACKS)) {
            asked.forEach(reader -> reader.done.complete(null));
            asked.clear();
            confirm();
            return;
        }
        links.loop().schedule(this::confirm, pauseMillis(asked.getFirst()));
        if (poll.any(Answer.HAS)) {
            failOlder(asked, SPREAD_NANOS_MAX, "TRYAGAIN the indexes have changed, and this node is behind");
        } else {
            failOlder(asked, LINKS_NANOS_MAX, "NOREPLICAS the indexes may have changed, and too few members answer");
        }
    }

    private void failOlder(List<Waiter> asked, long nanosMax, String error) {
        while (!asked.isEmpty() && waitedNanos(asked.getFirst()) > nanosMax) {
            asked.removeFirst().done.completeExceptionally(new SearchException(error));
        }
    }

    // ---- asking

    /** Completes as soon as the answers are enough, or when no more will come. */
    private CompletableFuture<Poll> poll(CatalogQuestion question, Predicate<Poll> isEnough) {
        Poll poll = new Poll(links.node().ring().topology(), new HashMap<>());
        CompletableFuture<Poll> ended = new CompletableFuture<>();
        for (Member member : poll.topology.members()) {
            var unused = ask(member.id(), question).thenAccept(answer -> {
                poll.answers.put(member.id(), answer);
                if (poll.isOver() || isEnough.test(poll)) {
                    ended.complete(poll);
                }
            });
        }
        return ended;
    }

    private CompletableFuture<Answer> ask(long memberId, CatalogQuestion question) {
        if (memberId == links.node().selfId()) {
            return CompletableFuture.completedFuture(question.isMetBy(indexes) ? Answer.HAS : Answer.LACKS);
        }
        return links.reaches(memberId)
                ? messages.askForCatalog(memberId, question)
                : CompletableFuture.completedFuture(Answer.NONE);
    }

    private long waitedNanos(Waiter waiter) {
        return links.loop().nanoTime() - waiter.sinceNanos;
    }

    /** Pauses grow with the wait. */
    private long pauseMillis(Waiter waiter) {
        return Math.clamp(waitedNanos(waiter) / 4_000_000, 1, PAUSE_MILLIS_MAX);
    }
}
