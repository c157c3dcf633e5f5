package io.ringtail.server.orphan;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.watch.OrphanSearch;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.Chore;
import io.ringtail.server.loop.TroubleLog;
import io.ringtail.server.session.Parts;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Frees the inodes that this node holds and no key points to. The search is confined to the collector's own thread.
 * The public methods are safe for concurrent use.
 */
public final class OrphanCollector implements AutoCloseable {
    private static final TroubleLog TROUBLES = new TroubleLog(LoggerFactory.getLogger(OrphanCollector.class));
    private static final String TROUBLE = "cannot free the elements of a key that is gone";

    private static final long REST_MILLIS_MIN = 1000;

    /** The rest after a round, as a multiple of the time that the search of the known inodes took. */
    private static final int REST = 20;

    /** Commands that are under way at a time. */
    private static final int BATCH_COUNT = 64;

    private final ClusterNode node;
    private final OwnCommands commands;
    private final OrphanSearch search;
    private final Chore chore = new Chore("orphans", this::round);

    public OrphanCollector(ClusterNode node, OwnCommands commands) {
        this.node = node;
        this.commands = commands;
        this.search = node.orphanSearch();
    }

    public void start() {
        chore.wake();
    }

    private long round() {
        List<OrphanSearch.Suspect> suspects = new ArrayList<>();
        long searchMillis = 0;
        try {
            search.searchMore(node.clock().nowMillis(), suspects::add);
            long startNanos = System.nanoTime();
            search.searchKnown(node.clock().nowMillis(), suspects::add);
            searchMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        } catch (UncheckedIOException e) {
            TROUBLES.warn(TROUBLE, String.valueOf(e.getMessage()));
        }
        Void ignored = chore.await(collect(suspects));
        return Math.max(REST_MILLIS_MIN, REST * searchMillis);
    }

    /**
     * Has each suspect checked under its lock, and freed if it is an orphan. A command that fails is given again after
     * the next search. Does not wait, so that a simulation can call it without a thread.
     */
    public CompletableFuture<Void> collect(List<OrphanSearch.Suspect> suspects) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < suspects.size(); from += BATCH_COUNT) {
            List<OrphanSearch.Suspect> batch = suspects.subList(from, Math.min(suspects.size(), from + BATCH_COUNT));
            done = done.thenCompose(_ -> collectBatch(node.isMember() && !chore.isClosed() ? batch : List.of()));
        }
        return done;
    }

    private CompletableFuture<Void> collectBatch(List<OrphanSearch.Suspect> batch) {
        return CompletableFuture.allOf(batch.stream()
                .map(suspect -> commands.run(suspect.name().database(), CollectCommand.request(suspect))
                        .thenAccept(OrphanCollector::noteReply))
                .toArray(CompletableFuture[]::new));
    }

    private static void noteReply(byte[] reply) {
        if (Parts.isError(reply)) {
            TROUBLES.warn(TROUBLE, new String(reply, 1, reply.length - 1, StandardCharsets.UTF_8).strip());
        } else {
            TROUBLES.isOver(TROUBLE);
        }
    }

    @Override
    public void close() {
        chore.close();
    }
}
