package io.ringtail.server.status;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.annotations.SerializedName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it: the reply to {@code RT.STATUS}. The names of all components are those of its JSON.
 * Names of keys are {@linkplain Shown#name escaped}. Immutable.
 *
 * @param service null from an older server, as are {@code lastBackup} and {@code events}
 * @param owners for each partition, an index into {@code nodes}
 * @param change null while nothing is to move
 * @param slowKinds null from an older server, as are {@code prefixes} and {@code quotas}
 * @param indexes null if there is no search index
 * @param losses null if no node is in a data center or a rack
 */
public record Status(
        String cluster,
        long epoch,
        @Nullable Service service,
        @Nullable Backup lastBackup,
        List<Finding> findings,
        @Nullable List<Event> events,
        List<Node> nodes,
        List<Integer> owners,
        @Nullable Change change,
        List<HotKey> hotKeys,
        List<BigKey> bigKeys,
        int searchedPercent,
        List<SlowCommand> slowCommands,
        @Nullable List<SlowKind> slowKinds,
        @Nullable Prefixes prefixes,
        List<Cache> caches,
        @Nullable List<Quota> quotas,
        @Nullable Indexes indexes,
        @Nullable List<Loss> losses) {
    /** Entries of each list of keys or commands. */
    static final int LISTED = 10;

    static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    /** Whether clients are served. */
    public enum State {
        /** All keys can be read and written, through every node that reports. */
        @SerializedName("available")
        AVAILABLE,
        @SerializedName("partial")
        PARTIAL,
        /** No key can be written, or none can be read. */
        @SerializedName("down")
        DOWN
    }

    /**
     * What clients can do now.
     *
     * @param state null if a later server tells a state that this version does not know
     * @param keyspaces as the nodes that serve most see them
     */
    public record Service(@Nullable State state, String text, List<Share> keyspaces) {}

    /** How many keys of a keyspace can be used. The prefix of the default keyspace is empty. */
    public record Share(String prefix, int readablePercent, int writablePercent) {}

    /**
     * A change of a member or of the service.
     *
     * @param unixMillis by the clock of the node that answers
     * @param kind such as {@code down} or {@code service-back}; later versions may add kinds
     * @param member its id; empty in an event of the service
     * @param seenBy the addresses of the nodes that have seen it
     */
    public record Event(
            long unixMillis, long secondsAgo, String kind, String member, String text, List<String> seenBy) {}

    /**
     * The latest moment that a complete backup can restore.
     *
     * @param unixMillis 0 if no backup is known
     * @param ageSeconds -1 then
     */
    public record Backup(long unixMillis, long ageSeconds, boolean overdue) {}

    /** Something that is wrong, and what to do. */
    public record Finding(boolean critical, String text, String advice) {}

    /**
     * A member.
     *
     * @param figures its entry of {@code RT.NODES}
     * @param marks such as {@code slow} or {@code leaving}
     * @param answerMicros how long other nodes wait for it; 0 if unknown
     * @param seconds oldest first; empty if the node has not reported
     * @param minutes one entry for each, oldest first; null if the node has not reported or is older
     * @param version of Ringtail; null likewise
     */
    public record Node(
            Map<String, String> figures,
            List<String> marks,
            long answerMicros,
            List<Second> seconds,
            @Nullable List<Second> minutes,
            @Nullable String version) {
        String text(String figure) {
            return figures.getOrDefault(figure, "");
        }

        double number(String figure) {
            return Double.parseDouble(figures.getOrDefault(figure, "-1"));
        }

        long commandsPerSecond() {
            return seconds.isEmpty() ? 0 : seconds.getLast().commands;
        }
    }

    /**
     * What a node has done in one second. The times are those of running a command, without waits for other nodes.
     *
     * @param unservedPercent the share of the worst keyspace that the node's clients could not read, or not write
     * @param diskBytes of the node's tables and commit log; 0 if unknown, as from an older node
     */
    public record Second(
            long commands, long errors, long p50Micros, long p99Micros, long unservedPercent, long diskBytes) {}

    /**
     * Data that move between nodes.
     *
     * @param percent of the current step
     * @param secondsLeft of all steps; -1 if unknown
     * @param moving the partitions that change their owner in the current step
     */
    public record Change(
            String title, String progress, boolean paused, int percent, long secondsLeft, List<Integer> moving) {}

    /** @param node that runs most of its commands */
    public record HotKey(int database, String name, long perSecond, String node) {}

    public record BigKey(int database, String name, String type, long bytes) {}

    public record SlowCommand(String command, long micros, long secondsAgo, String client, String node) {}

    /** The entries of the slow logs that have one command name, such as {@code get} or {@code config|set}. */
    public record SlowKind(String command, long count, long totalMicros, long longestMicros) {}

    /**
     * An estimate of the keys of the cluster. A key counts once, however many replicas it has.
     *
     * @param sampledPercent the part of the ring that the estimate is made from, rounded up; 0 if there is no estimate
     * @param listed the largest first; only those of which the caller may read all keys
     * @param otherKeys the keys that are not in {@code listed}
     */
    public record Prefixes(int sampledPercent, List<Prefix> listed, long otherKeys, long otherBytes) {}

    /**
     * The keys that begin alike.
     *
     * @param name up to and including the first colon; empty for the keys that have no prefix
     * @param bytes before compression
     */
    public record Prefix(int database, String name, long keys, long bytes) {}

    public record Cache(String prefix, String policy, long bytes, long bytesMax) {}

    /** @param bytes of one copy of the keyspace, as the node that answers knows them */
    public record Quota(String prefix, long bytes, long bytesMax) {}

    /**
     * The search indexes.
     *
     * @param bytes of all indexes, on disk
     * @param listed first those that are being built, then the largest
     */
    public record Indexes(int count, long bytes, List<Index> listed) {}

    /**
     * @param documents at the node that has most
     * @param failures how often a value of the wrong type has kept a key out, at the node that has counted most
     * @param bytes on the disks of all nodes
     * @param builtPercent at the node that is furthest behind
     */
    public record Index(int database, String name, long documents, long failures, long bytes, int builtPercent) {}

    /**
     * What would happen if a data center, a rack or one node were lost, beside the nodes that are down.
     *
     * @param rack empty for a whole data center; for one node, {@code datacenter} is empty too
     * @param outcome the worst of any keyspace: {@code goes-on}, {@code stops}, {@code loses-writes} or
     *     {@code loses-keys}
     * @param keyspaces the prefixes of those with that outcome
     * @param keepsMajority whether the other nodes could still change members and keyspaces
     */
    public record Loss(
            String name,
            String datacenter,
            String rack,
            int nodes,
            int nodesUp,
            String outcome,
            List<String> keyspaces,
            boolean keepsMajority,
            String text) {}

    public static Status parse(String json) {
        return JSON.fromJson(json, Status.class);
    }
}
