package io.ringtail.server.conversation;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.service.ClusterMap;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * Answers a rare read of one connection with {@code MOVED}, so that a client with an old map of slots loads the new
 * one. Only for the libraries in {@code cluster-redirect-clients}. Confined to the event loop.
 *
 * <ol>
 *   <li>Only the first requests of each second are sampled, and at most one of them is redirected.
 *   <li>That request reads one key, has come alone, and needs nothing that its connection has set up.
 *   <li>The map is the same as in an earlier second. Nodes learn of a change at slightly different times, and must not
 *       send a client back and forth.
 * </ol>
 *
 * <p>A node keeps no history of maps, because a pool opens new connections with an old map.
 */
final class Redirects {
    /** Likely to find a client that is wrong about one slot in thirty. */
    private static final int SAMPLES_PER_SECOND = 32;

    private final Services services;
    private final Session session;
    private final Input input;
    private final Pipeline pipeline;

    private int samplesLeft;
    private @Nullable ClusterMap map;

    Redirects(Services services, Session session, Input input, Pipeline pipeline) {
        this.services = services;
        this.session = session;
        this.input = input;
        this.pipeline = pipeline;
    }

    void everySecond() {
        samplesLeft = SAMPLES_PER_SECOND;
    }

    /** Returns the error that answers the request, or null if the request is to run. */
    @Nullable
    String maybeRedirect(Request request) {
        return samplesLeft == 0 ? null : sample(request);
    }

    private @Nullable String sample(Request request) {
        boolean isFirst = samplesLeft-- == SAMPLES_PER_SECOND;
        if (isFirst && !(isChosen() && keepsMap())) {
            samplesLeft = 0;
            return null;
        }
        ClusterMap known = map;
        if (known == null || !isAlone() || !needsNoSession() || !readsOneKey(request)) {
            return null;
        }
        int slot = HashSlot.of(request.array(), request.offset(1), request.size(1));
        String master = known.otherMasterOf(slot);
        if (master == null) {
            return null;
        }
        samplesLeft = 0;
        return keepsMap() ? "MOVED " + slot + " " + master : null;
    }

    private boolean isChosen() {
        if (!services.maps().knowsClusters(session)) {
            return false;
        }
        // A framework adds its own name, as in "Lettuce(spring-data-redis_v4.0.0)".
        String library = session.libraryName().split("\\(", 2)[0];
        return services.configuration().words(Settings.CLUSTER_REDIRECT_CLIENTS).stream()
                .anyMatch(word -> word.equalsIgnoreCase("all") || word.equalsIgnoreCase(library));
    }

    /** Takes the current map. Returns whether it is the one that was taken last. */
    private boolean keepsMap() {
        ClusterView cluster = services.data().cluster();
        ClusterMap before = map;
        map = cluster != null && cluster.node().isMember() ? services.maps().now(cluster) : null;
        return map != null && map == before;
    }

    private boolean isAlone() {
        return input.bufferedBytes() == 0 && pipeline.turnBytes() == 0 && pipeline.holdsNothing();
    }

    /** Whether another connection would give the same reply. */
    private boolean needsNoSession() {
        return session.isAuthenticated()
                && session.database() == 0
                && session.transaction() == null
                && session.watched().isEmpty()
                && session.tracker() == null
                && !session.isSubscribed()
                && session.replyMode() == ReplyMode.ON;
    }

    private boolean readsOneKey(Request request) {
        Command command = services.table().resolve(request);
        return command != null
                && command.has(CommandFlag.READONLY)
                && command.usesNamedKeysOnly()
                && command.takes(request.count())
                && command.keyFinder() == null
                && command.firstKey() == 1
                && (command.lastKey() == 1 || request.count() == 2);
    }
}
