package io.ringtail.server.search.query;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.search.content.Content;
import io.ringtail.search.content.ContentSource;
import io.ringtail.search.content.Selection;
import io.ringtail.search.index.IndexDamage;
import io.ringtail.search.inquiry.Inquiry;
import io.ringtail.search.match.Scope;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.indexer.Indexer;
import io.ringtail.server.search.indexer.KeyReader;
import io.ringtail.server.search.indexer.KeyReaders;
import io.ringtail.server.search.indexer.OpenIndex;
import io.ringtail.server.search.query.Share.Outcome;
import io.ringtail.server.search.query.Share.Reason;
import io.ringtail.server.search.replica.FollowedLists;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers shares from this node's index: catches up with other replicas, waits for the indexer, and searches. Confined
 * to the loop of {@link FollowedLists} until a query thread takes over.
 *
 * @param indexer null if this node lacks Lucene
 */
public record SharesHere(
        ClusterNode node, FollowedLists followed, @Nullable Indexer indexer, KeyReaders readers, QueryThreads threads) {
    static final String CHANGING = "the topology is changing";

    /** One share on its way. */
    private record Work(
            Share share,
            ParsedRequest parsed,
            IndexPlacement placement,
            OpenIndex index,
            int rescans,
            long partialKeyCount,
            double indexedShare,
            OpenIndex.CompleteFields completeFields,
            Consumer<Outcome> told) {
        void requireWholeKeys(long laterCount) throws KeyReader.UnreadableException {
            if (laterCount > partialKeyCount) {
                throw new KeyReader.UnreadableException(null);
            }
        }
    }

    /** @param told on any thread. An answer is told on a query thread */
    void answer(Share share, ParsedRequest parsed, IndexPlacement placement, Consumer<Outcome> told) {
        if (indexer == null || indexer.failure() != null) {
            String why = indexer == null ? "a replica lacks Lucene" : "a replica cannot index: " + indexer.failure();
            told.accept(share.refused(Reason.UNAVAILABLE, why));
            return;
        }
        OpenIndex index = indexer.indexes().find(parsed.index);
        if (index == null) {
            indexer.wake();
            told.accept(share.refused(Reason.BUILDING, "the index is being opened"));
            return;
        }
        int rescans = index.rescans();
        IndexRequest.Kind kind = share.request().kind();
        BitSet unscanned = kind == IndexRequest.Kind.INFO
                ? index.unfinishedOf(share.partitions())
                : index.unscannedOf(share.partitions());
        boolean isLenient = share.mayBeUnfinished()
                && (kind == IndexRequest.Kind.INFO || (kind != IndexRequest.Kind.KEYS && index.isInFirstScan()));
        double indexedShare =
                1 - (double) unscanned.cardinality() / share.partitions().cardinality();
        if (!unscanned.isEmpty() && !isLenient) {
            String why = "the index is being built, " + (int) (100 * indexedShare) + " % are done";
            told.accept(new Share.Refused(Reason.BUILDING, why, unscanned));
        } else {
            // A lenient share has been refused before, so it tells that indexing goes on even if the scan is over.
            catchUp(
                    indexer,
                    new Work(
                            share,
                            parsed,
                            placement,
                            index,
                            rescans,
                            index.partialKeys().count(),
                            isLenient ? Math.min(indexedShare, 0.99) : 1,
                            index.completeFields(share.partitions()),
                            told));
        }
    }

    private void catchUp(Indexer ready, Work work) {
        Share share = work.share;
        if (node.isAlone()) {
            awaitIndexer(ready, work);
            return;
        }
        // An unfinished index lacks only older keys. FT.INFO tells the progress even while replicas compare their data.
        boolean needsProof = work.indexedShare == 1 || share.request().kind() != IndexRequest.Kind.INFO;
        FollowedLists.Need need = new FollowedLists.Need(
                share.indexId(),
                work.placement,
                share.partitions(),
                share.request().level(),
                needsProof);
        followed.catchUp(need, standing -> {
            BitSet lacking = standing.lacking();
            switch (standing.verdict()) {
                case MET -> awaitIndexer(ready, work);
                case AWAITED ->
                    work.told.accept(new Share.Refused(Reason.BUSY, "replicas do not answer in time", lacking));
                case UNPROVEN ->
                    work.told.accept(
                            new Share.Refused(Reason.BUILDING, "the replicas are comparing their data", lacking));
                case UNREACHABLE ->
                    work.told.accept(new Share.Refused(Reason.UNAVAILABLE, "too few replicas can be reached", lacking));
            }
        });
    }

    private void awaitIndexer(Indexer ready, Work work) {
        ready.whenCurrent(work.index, shown -> {
            switch (shown) {
                case Indexer.Current(ChangePage.End end) ->
                    threads.run(
                            () -> work.told.accept(search(ready, work, end)),
                            error -> work.told.accept(
                                    isOvertaken(ready, work)
                                            ? work.share.refused(Reason.BUSY, CHANGING)
                                            : new Share.Failed(error)));
                case Indexer.Behind _ -> work.told.accept(work.share.refused(Reason.BUSY, "the indexer is behind"));
            }
        });
    }

    private Outcome search(Indexer ready, Work work, ChangePage.@Nullable End end) {
        Share share = work.share;
        Inquiry inquiry = work.parsed.inquiry();
        boolean mayLackKeys = share.mayBeUnfinished() && work.index.isNewlyAltered();
        if ((mayLackKeys ? inquiry.fieldsNegated() : inquiry.fieldsNeeded()) > work.completeFields.searchable()) {
            return share.refused(Reason.BUILDING, "new fields are being indexed");
        }
        Share.Round round = share.round();
        BitSet slots = share.partitions().equals(work.placement.partitions())
                ? null
                : IndexPlacement.slotsOf(work.placement.ring(), share.partitions());
        try (KeyReader reader = readers.borrow();
                QueryThreads.RequestAllowance allowance = threads.allowance(inquiry)) {
            Scope scope = new Scope(
                    slots,
                    new Contents(node, reader, work, end),
                    allowance,
                    work.indexedShare,
                    work.completeFields.columns(),
                    round == null ? List.of() : round.statistics(),
                    round == null ? null : round.batchStart());
            List<Long> statistics =
                    round != null && slots != null && round.statistics().isEmpty()
                            ? work.index.local().read(snapshot -> inquiry.statistics(snapshot, scope))
                            : List.of();
            if (!statistics.isEmpty()) {
                return isOvertaken(ready, work) ? share.refused(Reason.BUSY, CHANGING) : new Share.Counted(statistics);
            }
            byte[] answer = work.index.local().read(snapshot -> {
                work.requireWholeKeys(work.index.partialKeys().count());
                return inquiry.answer(snapshot, scope);
            });
            if (answer.length > threads.memory.valueBytesMax()) {
                return new Share.Failed(threads.memory.refusal(answer.length));
            }

            return isOvertaken(ready, work) ? share.refused(Reason.BUSY, CHANGING) : new Share.Answered(answer);
        } catch (KeyReader.UnreadableException e) {
            return share.refused(Reason.BUSY, String.valueOf(e.getMessage()));
        } catch (IOException | UncheckedIOException e) {
            if (IndexDamage.isDamage(e)) {
                ready.indexes().discard(work.index);
                return share.refused(Reason.BUILDING, "the index was damaged, and is being built again");
            }
            return share.refused(Reason.UNAVAILABLE, "a replica cannot read its data: " + e.getMessage());
        }
    }

    /** Whether the index was closed during the search, has begun a new scan, or may have given up partitions. */
    private boolean isOvertaken(Indexer ready, Work work) {
        return node.ring() != work.placement.ring()
                || ready.indexes().find(work.parsed.index) != work.index
                || work.index.rescans() != work.rescans;
    }

    private record Contents(ClusterNode node, KeyReader reader, Work work, ChangePage.@Nullable End end)
            implements ContentSource {

        @Override
        public @Nullable Content read(byte[] id, Selection selection) throws IOException {
            // Unless the store is ahead, the indexer has looked for missing parts already.
            return read(id, selection, mayBeAhead() ? KeyReader.Scrutiny.BRIEF : KeyReader.Scrutiny.NONE);
        }

        @Override
        public @Nullable Content readAfterLoss(byte[] id, Selection selection) throws IOException {
            return read(id, selection, KeyReader.Scrutiny.FULL);
        }

        private @Nullable Content read(byte[] id, Selection selection, KeyReader.Scrutiny scrutiny) throws IOException {
            Content content = work.index.read(reader, id, selection, scrutiny);
            work.index.doubtEmptied(reader, id);
            if (work.index.partialKeys().count() > work.partialKeyCount) {
                work.requireWholeKeys(work.index.partialKeys().countAt(id));
            }
            return content;
        }

        @Override
        public boolean mayBeAhead() {
            return end == null
                    || !node.store().changeList().endsAt(end)
                    || work.index.local().nextExpiryMillis() <= node.clock().nowMillis();
        }
    }
}
