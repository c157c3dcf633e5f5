package io.ringtail.server.feed;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.server.changes.CatalogProposal;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.command.service.ChangeReaders.FeedFigures;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the feeds of the cluster while this node is the live member with the lowest id. Without a feed it has no timer.
 * Safe for concurrent use; its state is confined to the first event loop.
 */
public final class Feeds {

    private static final int TICK_MILLIS = 100;

    /** What a run works with. */
    record Parts(ClusterNode node, Loop loop, NameMessages messages, OwnCommands own, LongSupplier bytesMax) {}

    final Parts parts;
    final FeedListing listing;
    private final DataLoop links;
    private final Map<Long, FeedRun> byId = new ConcurrentSkipListMap<>();
    private final Set<Long> proposedIds = new HashSet<>();
    private volatile boolean isClosed;
    private boolean isTicking;

    /** To be made after the node's loops, and before the node starts. */
    public Feeds(Services services, ClusterNode node, NameMessages messages, OwnCommands own, Survey survey) {
        listing = new FeedListing(node, survey, this::figures);
        links = node.dataLoops().getFirst();
        parts = new Parts(
                node,
                links.loop(),
                messages,
                own,
                () -> services.configuration().number(Settings.FEED_BYTES_MAX));
        services.readers().tellFeeds(this::figures);
        node.catalog().whenChanged(() -> {
            if (!node.catalog().current().feeds().isEmpty() || !byId.isEmpty()) {
                links.loop().execute(this::catalogChanged);
            }
        });
    }

    private void catalogChanged() {
        if (isTicking) {
            follow();
        } else {
            tick();
        }
    }

    private void tick() {
        follow();
        isTicking = !isClosed && !parts.node.catalog().current().feeds().isEmpty();
        if (isTicking) {
            links.loop().scheduleTick(this::tick, TICK_MILLIS);
        }
    }

    private void follow() {
        List<FeedEntry> own = isClosed || !isRunner()
                ? List.of()
                : parts.node.catalog().current().feeds();
        byId.forEach((id, run) -> {
            if (own.stream().noneMatch(feed -> feed.id() == id)) {
                run.close();
                byId.remove(id);
                proposedIds.remove(id);
            }
        });
        for (FeedEntry feed : own) {
            FeedRun run = byId.get(feed.id());
            if (run == null) {
                begin(feed, null);
            } else if (run.hasFailed() || !run.feed.equals(feed)) {
                run.close();
                begin(feed, run);
            } else if (feed.stage() != FeedEntry.Stage.BEGUN && run.hasBegun() && proposedIds.add(feed.id())) {
                proposeBegun(feed);
            }
        }
    }

    /** A broken link counts at once. Two nodes that both take themselves for the runner only repeat some work. */
    private boolean isRunner() {
        long selfId = parts.node.selfId();
        return parts.node.isMember()
                && parts.node.ring().topology().members().stream()
                        .map(Member::id)
                        .filter(id -> id == selfId || links.reaches(id))
                        .limit(1)
                        .anyMatch(id -> id == selfId);
    }

    private void begin(FeedEntry feed, @Nullable FeedRun earlier) {
        FeedRun run = new FeedRun(parts, feed, earlier);
        run.start();
        byId.put(feed.id(), run);
    }

    private void proposeBegun(FeedEntry feed) {
        var unused = CatalogProposal.of(
                        parts.node.catalog(),
                        now -> now.feeds().contains(feed)
                                ? now.nextWithFeeds(now.feeds().stream()
                                        .map(each -> each.equals(feed) ? feed.begun() : each)
                                        .toList())
                                : now)
                // After a failure the next tick tries again.
                .whenCompleteAsync((_, _) -> proposedIds.remove(feed.id()), links.loop());
    }

    /** Of the feeds that this node runs. */
    private List<FeedFigures> figures() {
        return byId.values().stream().map(FeedRun::figures).toList();
    }

    /** Begins no more work. */
    public void close() {
        isClosed = true;
        byId.values().forEach(FeedRun::close);
    }
}
