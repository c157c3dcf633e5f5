package io.ringtail.server.status;

import io.ringtail.cluster.leader.Availability;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one node tells for the {@link Status}, beyond gossip. Nodes exchange it as JSON, with the names of these
 * components. Immutable.
 *
 * @param waits by the id of the member that is waited for
 * @param sentPart of what the node has to hand over, from 0 to 1, after {@code sendingMillis}
 * @param gaps what its clients cannot use; null from an older node
 * @param run null from an older node, as are {@code slowKinds} and {@code sample}
 * @param search null if there is no index
 * @param limits that users have reached at the node; null from an older node
 */
record NodeReport(
        long epoch,
        List<Status.Second> seconds,
        Map<String, Wait> waits,
        List<Status.HotKey> hotKeys,
        List<Status.BigKey> bigKeys,
        int searchedPercent,
        List<Status.SlowCommand> slowCommands,
        Map<String, Long> cacheBytes,
        long syncLagMillis,
        double sentPart,
        long sendingMillis,
        long sentBytesPerSecond,
        @Nullable List<Availability.Gap> gaps,
        @Nullable Run run,
        @Nullable List<Status.SlowKind> slowKinds,
        @Nullable Sample sample,
        @Nullable Search search,
        @Nullable List<Limit> limits) {
    /** The program that the node runs, and what the node remembers since its start. Lists are oldest first. */
    record Run(String version, List<Status.Second> minutes, List<Event> events) {}

    /**
     * The keys that the node has counted in its own share.
     *
     * @param slots how many hash slots it has counted
     * @param prefixes their names are not escaped, and have one character for each byte
     */
    record Sample(int slots, List<Status.Prefix> prefixes, long otherKeys, long otherBytes) {}

    /** @param failure why the node's indexer has stopped; null while it works */
    record Search(Status.Indexes indexes, long lagMillis, @Nullable String failure) {}

    /**
     * @param user escaped
     * @param rule {@code maxclients} or {@code maxrate}
     */
    record Limit(String user, String rule, int value) {}

    /** See {@link Status.Event}. */
    record Event(long millisAgo, String kind, String member, String text) {}

    /** How long another node has taken to answer in the last seconds; 0 if it was not asked. */
    record Wait(long pingMicros, long writeMicros) {}
}
