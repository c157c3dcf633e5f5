package io.ringtail.server.search.query;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.inquiry.Inquiry;
import io.ringtail.search.inquiry.SearchResult;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.Share.Outcome;
import io.ringtail.server.search.query.Share.Reason;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One request of a client, from the choice of replicas to the reply. Confined to the loop of {@link Searches}.
 *
 * <p>Each partition is given to one replica, so each key counts once and totals add up. That replica is this node if it
 * can be, so with three nodes and three replicas one node answers alone. A replica that is not ready refuses, and the
 * next round asks another one. If none is ready, the request waits and begins again, until it fails as a whole.
 *
 * <p>If several replicas must score words, they are asked twice: for their statistics, and then with the sums.
 */
final class ScatterGather {
    private static final long PATIENCE_MILLIS = 5_000;
    private static final int PAUSE_MILLIS_MAX = 50;

    /**
     * Programs create an index and search at once. For so long they wait for it, and get no answer from a part of it.
     */
    private static final long YOUNG_MILLIS = 5_000;

    /** @param taker gets the answers on a query thread, and sees to the reply */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record NextBatch(byte[] start, BiConsumer<List<byte[]>, Allowance> taker) {}

    private final Searches searches;
    private final ClusterNode node;
    private final IndexRequest request;
    private final IndexEntry named;
    private final CompletableFuture<byte[]> reply;
    private final long startNanos;

    private final boolean hasRounds;

    /** Null unless the request reads a later batch of a cursor. */
    private final @Nullable NextBatch batch;

    /** The sums of the statistics that have come so far. */
    private final List<Long> counted = new ArrayList<>();

    /** The same once all have come. */
    private List<Long> statistics = List.of();

    private @Nullable ParsedRequest parsed;
    private final List<byte[]> answers = new ArrayList<>();
    private final BitSet answered = new BitSet();

    /** The partitions that each member has refused since the last pause. */
    private final Map<Long, BitSet> refused = new HashMap<>();

    /** The refusal since the last pause that leaves most hope. */
    private Share.@Nullable Refused mildest;

    private boolean mayBeUnfinished;
    private int pauses;
    private int awaited;

    ScatterGather(
            Searches searches,
            IndexRequest request,
            IndexEntry named,
            @Nullable NextBatch batch,
            CompletableFuture<byte[]> reply) {
        this.batch = batch;
        this.named = named;
        this.searches = searches;
        this.request = request;
        this.reply = reply;
        node = searches.links.node();
        hasRounds = batch != null || node.allSpeak(ProtocolVersion.SEARCH_ROUNDS);
        startNanos = searches.links.loop().nanoTime();
    }

    void beginRound() {
        // The index may have been altered meanwhile. A later one of its name may have keys that the user must not read.
        SearchIndex index = searches.indexes.find(named.database(), named.name());
        if (index == null || index.entry().createdHlc() != named.createdHlc()) {
            reply.completeExceptionally(request.unknownIndex());
            return;
        }
        if (batch != null && !index.entry().words().equals(named.words())) {
            // A new field can change the types of the rows, and with them their order.
            fail("ERR the index was altered after the cursor was opened");
            return;
        }
        IndexPlacement placement =
                searches.placements.of(node.ring(), index.definition().prefixes());
        String refusal = node.refusal();
        if (placement == null || refusal != null) {
            fail(refusal != null ? refusal : Placements.MIXED);
            return;
        }
        ParsedRequest current = parsed;
        if (current == null || current.index.id() != index.id() || current.index.revision() != index.revision()) {
            current = new ParsedRequest(request, index, searches.cursors);
            parsed = current;
            answers.clear();
            answered.clear();
            counted.clear();
            statistics = List.of();
        }
        if (!counted.isEmpty() && answered.equals(placement.partitions())) {
            statistics = List.copyOf(counted);
            counted.clear();
            answered.clear();
        }
        ask(current, placement);
    }

    private void ask(ParsedRequest current, IndexPlacement placement) {
        BitSet missing = (BitSet) placement.partitions().clone();
        missing.andNot(answered);
        if (missing.isEmpty()
                || request.kind() == IndexRequest.Kind.EXPLAIN
                || request.kind() == IndexRequest.Kind.EXPLAINCLI) {
            searches.threads.run(() -> combine(current, answers), this::fail);
            return;
        }
        Map<Long, BitSet> shares = assign(placement, missing);
        if (!missing.isEmpty()) {
            startOver(current);
            return;
        }
        awaited = shares.size();
        boolean isOnlyShare = awaited == 1 && answers.isEmpty();
        Share.Round round = hasRounds
                ? new Share.Round(current.index.revision(), statistics, batch == null ? new byte[0] : batch.start)
                : null;
        shares.forEach((memberId, partitions) -> {
            Share share = new Share(
                    request, current.index.id(), placement.ring().epoch(), partitions, mayBeUnfinished, round);
            if (memberId != node.selfId()) {
                searches.messages.ask(memberId, share, outcome -> take(memberId, share, outcome));
                return;
            }
            searches.here.answer(share, current, placement, outcome -> {
                if (isOnlyShare && outcome instanceof Share.Answered(byte[] bytes)) {
                    // This is a query thread already, and two hops would cost as much as a simple search.
                    searches.threads.runHere(() -> combine(current, List.of(bytes)), this::fail);
                } else {
                    searches.links.loop().execute(() -> take(memberId, share, outcome));
                }
            });
        });
    }

    /** Takes the partitions that it gives to members out of the set. */
    private Map<Long, BitSet> assign(IndexPlacement placement, BitSet missing) {
        Map<Long, BitSet> shares = new TreeMap<>();
        Ring ring = placement.ring();
        for (int member : nearestFirst(ring)) {
            long memberId = ring.topology().members().get(member).id();
            if (!missing.isEmpty() && (memberId == node.selfId() || searches.links.reaches(memberId))) {
                BitSet partitions = placement.partitionsWhere(replicas -> replicas.isBefore(member));
                partitions.and(missing);
                partitions.andNot(refused.getOrDefault(memberId, new BitSet()));
                missing.andNot(partitions);
                if (!partitions.isEmpty()) {
                    shares.put(memberId, partitions);
                }
            }
        }
        return shares;
    }

    /**
     * This node, and then the members behind it, its own data center first. So a node always asks the same few members,
     * whose caches are warm, and different nodes ask different ones.
     */
    private List<Integer> nearestFirst(Ring ring) {
        int count = ring.topology().members().size();
        int self = Math.max(0, ring.topology().indexOf(node.selfId()));
        return IntStream.range(self, self + count)
                .mapToObj(i -> i % count)
                .sorted(Comparator.comparing(member ->
                        ring.datacenters().of(member) != ring.datacenters().of(self)))
                .toList();
    }

    private void take(long memberId, Share share, Outcome outcome) {
        switch (outcome) {
            case Share.Answered(byte[] bytes) -> {
                answers.add(bytes);
                answered.or(share.partitions());
            }
            case Share.Counted(List<Long> numbers) -> {
                counted.addAll(Collections.nCopies(Math.max(0, numbers.size() - counted.size()), 0L));
                for (int i = 0; i < numbers.size(); i++) {
                    counted.set(i, counted.get(i) + numbers.get(i));
                }
                answered.or(share.partitions());
            }
            case Share.Failed(String error) -> fail(error);
            case Share.Refused refusal -> {
                // A refusal that names none of the partitions would be asked for again and again.
                BitSet partitions =
                        refusal.partitions().intersects(share.partitions()) ? refusal.partitions() : share.partitions();
                refused.computeIfAbsent(memberId, _ -> new BitSet()).or(partitions);
                mildest = mildest == null || refusal.reason().compareTo(mildest.reason()) > 0 ? refusal : mildest;
            }
        }
        if (--awaited == 0 && !reply.isDone()) {
            beginRound();
        }
    }

    /** No replica is left to ask for some partition. */
    private void startOver(ParsedRequest current) {
        Share.Refused last = mildest;
        refused.clear();
        mildest = null;
        long waitedMillis = (searches.links.loop().nanoTime() - startNanos) / 1_000_000;
        long ageMillis = node.clock().nowMillis() - current.index.entry().definedMillis();
        if (last == null || last.reason() == Reason.UNAVAILABLE) {
            fail("NOREPLICAS the index cannot be searched: "
                    + (last == null ? "no replica of some keys can be reached" : last.why()));
        } else if (last.reason() == Reason.BUILDING && !mayBeUnfinished && Math.abs(ageMillis) >= YOUNG_MILLIS) {
            mayBeUnfinished = true;
            beginRound();
        } else if (waitedMillis <= PATIENCE_MILLIS) {
            pause();
        } else {
            searches.threads.run(() -> pauseIfPatient(current.inquiry(), waitedMillis, last), this::fail);
        }
    }

    /** On a query thread, because only there is the request parsed for its own {@code TIMEOUT}. */
    private void pauseIfPatient(Inquiry inquiry, long waitedMillis, Share.Refused last) {
        if (waitedMillis >= Math.min(inquiry.timeoutMillis(), QueryThreads.TIMEOUT_MILLIS_MAX)) {
            String code = last.reason() == Reason.BUILDING ? "LOADING" : "TRYAGAIN";
            throw new SearchException(code + " the index cannot be searched yet: " + last.why());
        }
        searches.links.loop().execute(this::pause);
    }

    private void pause() {
        mayBeUnfinished = false;
        searches.links.loop().schedule(this::beginRound, Math.min(++pauses, PAUSE_MILLIS_MAX));
    }

    /** On a query thread. */
    private void combine(ParsedRequest current, List<byte[]> all) {
        Inquiry inquiry = current.inquiry();

        try (QueryThreads.RequestAllowance allowance = searches.threads.allowance(inquiry)) {
            // The answers are here already, and the reply is about as large.
            allowance.take(2 * all.stream().mapToLong(answer -> answer.length).sum());
            if (batch != null) {
                batch.taker.accept(all, allowance);
                return;
            }
            switch (inquiry.combine(all, hasRounds, allowance)) {
                case SearchResult.Whole whole -> {
                    ReplyWriter out = new ReplyWriter();
                    out.protocolVersion(request.protocolVersion());
                    whole.write(out);
                    reply.complete(out.takeBytes());
                }
                case SearchResult.Paged paged ->
                    searches.cursors.open(request, current.index.entry(), paged.rows(), reply);
            }
        }
    }

    private void fail(String error) {
        reply.completeExceptionally(new SearchException(error));
    }
}
