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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the feeds of the cluster while this node is the live member with the lowest id. Without a feed it has no timer.
 * Safe for concurrent use; its state is confined to the first event loop.
 */
public final class Feeds {

    private static final int TICK_MILLIS = 100;

    /** A feed that goes on failing does so again within this time. */
    private static final long FAILURE_SHOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What a run works with. */
    record Parts(ClusterNode node, Loop loop, NameMessages messages, OwnCommands own, LongSupplier bytesMax) {}

    /** One feed at this node, over all its runs. */
    private static final class Running {
        volatile FeedRun run;

        /** Why the last run has ended. */
        volatile @Nullable String failure;

        volatile long failedNanos;

        boolean hasEnded;
        boolean isProposing;

        Running(FeedRun run) {
            this.run = run;
        }
    }

    final Parts parts;
    final FeedListing listing;
    private final DataLoop links;
    private final Map<Long, Running> byId = new ConcurrentSkipListMap<>();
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
        byId.forEach((id, running) -> {
            if (own.stream().noneMatch(feed -> feed.id() == id)) {
                running.run.close();
                byId.remove(id);
            }
        });
        for (FeedEntry feed : own) {
            Running running = byId.get(feed.id());
            if (running == null) {
                byId.put(feed.id(), new Running(begin(feed, links.loop().nanoTime())));
            } else if (running.hasEnded || !running.run.feed.equals(feed)) {
                running.run.close();
                running.hasEnded = false;
                running.run = begin(feed, running.run.coveredNanos());
            } else if (feed.stage() != FeedEntry.Stage.BEGUN && running.run.hasBegun() && !running.isProposing) {
                proposeBegun(feed, running);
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

    private FeedRun begin(FeedEntry feed, long coveredNanos) {
        FeedRun run = new FeedRun(parts, feed, coveredNanos, reason -> {
            if (byId.get(feed.id()) instanceof Running running) {
                running.failure = reason;
                running.failedNanos = links.loop().nanoTime();
                running.hasEnded = true;
            }
        });
        run.start();
        return run;
    }

    private void proposeBegun(FeedEntry feed, Running running) {
        running.isProposing = true;
        var unused = CatalogProposal.of(
                        parts.node.catalog(),
                        now -> now.feeds().contains(feed)
                                ? now.nextWithFeeds(now.feeds().stream()
                                        .map(each -> each.equals(feed) ? feed.begun() : each)
                                        .toList())
                                : now)
                // After a failure the next tick tries again.
                .whenCompleteAsync((_, _) -> running.isProposing = false, links.loop());
    }

    /** Of the feeds that this node runs. */
    private List<FeedFigures> figures() {
        return byId.values().stream().map(this::figuresOf).toList();
    }

    private FeedFigures figuresOf(Running running) {
        FeedRun run = running.run;
        long nowNanos = links.loop().nanoTime();
        boolean hasJustFailed = running.failure != null && nowNanos - running.failedNanos < FAILURE_SHOWN_NANOS;
        String obstacle = hasJustFailed ? running.failure : run.obstacle();
        return new FeedFigures(
                run.feed.name(),
                obstacle != null ? "stalled" : run.state().name().toLowerCase(Locale.ROOT),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - run.coveredNanos()),
                Objects.requireNonNullElse(obstacle, ""));
    }

    /** Begins no more work. */
    public void close() {
        isClosed = true;
        byId.values().forEach(running -> running.run.close());
    }
}
