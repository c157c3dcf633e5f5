package io.ringtail.server.search.query;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.Share.Outcome;
import io.ringtail.server.search.query.Share.Reason;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends the message SEARCH, and answers it. Layout in {@code docs/formats/node-protocol.md}. Confined to the loop of
 * {@link Searches}; requests that come on other loops are handed over.
 */
final class SearchMessages {
    private static final int WATCH_MILLIS = 100;

    /** Messages carry the ordinal. */
    private enum Subject {
        SHARE,
        CURSOR,
        CATALOG
    }

    private final Searches searches;
    private final DataLoop links;

    SearchMessages(Searches searches) {
        this.searches = searches;
        links = searches.links;
        for (DataLoop each : links.node().dataLoops()) {
            each.serve(MessageType.SEARCH, (from, id, body) -> request(each.loop(), from, id, body));
        }
    }

    // ---- asking; no answer is told from within the call

    void ask(long memberId, Share share, Consumer<Outcome> told) {
        send(memberId, Subject.SHARE, share::write, silence(share.partitions()), told);
    }

    void ask(long memberId, CursorRequest request, Consumer<Outcome> told) {
        send(memberId, Subject.CURSOR, request::write, silence(new BitSet()), told);
    }

    private static Outcome silence(BitSet partitions) {
        return new Share.Refused(Reason.BUSY, "a replica does not answer", partitions);
    }

    /** The member answers if it has what the question asks for, and refuses otherwise. */
    CompletableFuture<CatalogQuorum.Answer> askForCatalog(long memberId, CatalogQuestion question) {
        CompletableFuture<Outcome> told = new CompletableFuture<>();
        Outcome silence = new Share.Failed("a member does not answer");
        int protocolVersion = links.calls().version(memberId);
        send(memberId, Subject.CATALOG, out -> question.write(out, protocolVersion), silence, told::complete);
        return told.thenApply(outcome -> switch (outcome) {
            case Share.Answered _ -> CatalogQuorum.Answer.HAS;
            case Share.Refused _ -> CatalogQuorum.Answer.LACKS;
            case Share.Failed _, Share.Counted _ -> CatalogQuorum.Answer.NONE;
        });
    }

    /** A search may take long, so the call ends when the member falls silent, and not after a fixed time. */
    private void send(
            long memberId, Subject subject, Consumer<MessageWriter> request, Outcome ifSilent, Consumer<Outcome> told) {
        MessageWriter out = Calls.begin(new MessageWriter(), MessageType.SEARCH);
        request.accept(out.writeByte(subject.ordinal()));
        CompletableFuture<Outcome> first = new CompletableFuture<>();
        Consumer<Outcome> once = outcome -> {
            if (first.complete(outcome)) {
                told.accept(outcome);
            }
        };
        Runnable lost = () -> once.accept(ifSilent);
        boolean isSent = links.calls().version(memberId) >= ProtocolVersion.SEARCH
                && links.calls()
                        .ask(
                                memberId,
                                out,
                                2 * QueryThreads.TIMEOUT_MILLIS_MAX,
                                body -> once.accept(Share.readOutcome(body)),
                                _ -> lost.run());
        if (isSent) {
            watch(memberId, first, lost);
        } else {
            links.loop().execute(lost);
        }
    }

    private void watch(long memberId, CompletableFuture<Outcome> first, Runnable lost) {
        links.loop()
                .schedule(
                        () -> {
                            if (!links.reaches(memberId)) {
                                lost.run();
                            } else if (!first.isDone()) {
                                watch(memberId, first, lost);
                            }
                        },
                        WATCH_MILLIS);
    }

    // ---- answering

    private void request(Loop arrival, ReplyPath from, long id, MessageReader body) {
        Consumer<Outcome> told = outcome -> {
            MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.SEARCH_REPLY, id);
            Share.write(out, outcome);
            arrival.execute(() -> from.send(out.bytes(), 0, out.size()));
        };
        switch (Subject.values()[body.readVarint(Subject.values().length - 1)]) {
            case SHARE -> {
                Share share = Share.read(body);
                links.loop().execute(() -> answer(share, told));
            }
            case CURSOR -> searches.runHere(CursorRequest.read(body), told);
            case CATALOG ->
                told.accept(
                        CatalogQuestion.read(body).isMetBy(searches.indexes)
                                ? new Share.Answered(new byte[0])
                                : new Share.Refused(Reason.BUSY, SharesHere.CHANGING, new BitSet()));
        }
    }

    private void answer(Share share, Consumer<Outcome> told) {
        Ring ring = links.node().ring();
        SearchIndex index = searches.indexes.find(share.indexId());
        IndexPlacement placement = index == null
                ? null
                : searches.placements.of(ring, index.definition().prefixes());
        if (index == null
                || placement == null
                || ring.epoch() != share.epoch()
                || (share.round() instanceof Share.Round round && round.revision() != index.revision())
                || !keepsAll(placement, share)) {
            told.accept(share.refused(Reason.BUSY, SharesHere.CHANGING));
        } else {
            searches.here.answer(share, new ParsedRequest(share.request(), index, searches.cursors), placement, told);
        }
    }

    private boolean keepsAll(IndexPlacement placement, Share share) {
        int self = placement.ring().topology().indexOf(links.node().selfId());
        BitSet kept = placement.partitionsWhere(replicas -> replicas.isBefore(self));
        kept.and(share.partitions());
        return !kept.isEmpty() && kept.equals(share.partitions());
    }
}
