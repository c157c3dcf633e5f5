package io.ringtail.cluster.topology;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * How keys of one prefix are kept, shared by the whole cluster. Immutable.
 *
 * @param prefix of the user keys it is for; empty is every key that no longer prefix is for
 * @param replication replicas of each key, as far as there are members
 * @param readLevel unless a connection asks for another
 * @param writeLevel unless a connection asks for another
 * @param sloppy whether healthy nodes stand in for replicas that are down, and count
 * @param conflict what becomes of writes that had not seen each other
 * @param quotaBytes of one copy of its keys and values, beyond which writes that add are refused; 0 for no quota
 * @param home the data centers in which its leaders stay while they can, the preferred one first; empty for any
 */
public record Keyspace(
        String prefix,
        Replication replication,
        ConsistencyLevel readLevel,
        ConsistencyLevel writeLevel,
        boolean sloppy,
        ConflictPolicy conflict,
        Eviction eviction,
        long quotaBytes,
        List<String> home) {
    public static final int MAX_REPLICATION_FACTOR = 15;
    public static final int MAX_PREFIX_SIZE = 255;

    public static final Keyspace DEFAULT = new Keyspace("", 3, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);

    public Keyspace {
        home = List.copyOf(home);
        if (home.size() > MAX_REPLICATION_FACTOR
                || Set.copyOf(home).size() < home.size()
                || !home.stream().allMatch(name -> !name.isEmpty() && Replication.isDatacenterName(name))) {
            throw new IllegalArgumentException(
                    "a home is up to " + MAX_REPLICATION_FACTOR + " different data centers, as in dc1,dc2");
        }
        if (quotaBytes < 0) {
            throw new IllegalArgumentException("quota is " + quotaBytes);
        }
        if (prefix.length() > MAX_PREFIX_SIZE) {
            throw new IllegalArgumentException("a prefix of " + prefix.length() + " characters, the limit is " + MAX_PREFIX_SIZE);
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(prefix)) {
            throw new IllegalArgumentException("the prefix of a keyspace has to be UTF-8, and this one is not");
        }
    }

    /** One without a quota or a home. */
    public Keyspace(
            String prefix,
            Replication replication,
            ConsistencyLevel readLevel,
            ConsistencyLevel writeLevel,
            boolean sloppy,
            ConflictPolicy conflict,
            Eviction eviction) {
        this(prefix, replication, readLevel, writeLevel, sloppy, conflict, eviction, 0, List.of());
    }

    /** One that evicts nothing. */
    public Keyspace(
            String prefix,
            Replication replication,
            ConsistencyLevel readLevel,
            ConsistencyLevel writeLevel,
            boolean sloppy,
            ConflictPolicy conflict) {
        this(prefix, replication, readLevel, writeLevel, sloppy, conflict, Eviction.NONE);
    }

    /** One of whose conflicts the last writer wins. */
    public Keyspace(
            String prefix, Replication replication, ConsistencyLevel readLevel, ConsistencyLevel writeLevel, boolean sloppy) {
        this(prefix, replication, readLevel, writeLevel, sloppy, ConflictPolicy.LWW);
    }

    /** One with so many replicas of each key, whatever data centers there are. */
    public Keyspace(
            String prefix, int replicationFactor, ConsistencyLevel readLevel, ConsistencyLevel writeLevel, boolean sloppy) {
        this(prefix, Replication.of(replicationFactor), readLevel, writeLevel, sloppy);
    }

    /** Whether writes that had not seen each other are kept side by side. */
    public boolean keepsSiblings() {
        return conflict == ConflictPolicy.SIBLINGS;
    }

    /** Replicas of each key, those of all data centers together. */
    public int replicationFactor() {
        return replication.count();
    }

    public boolean hasQuota() {
        return quotaBytes > 0;
    }

    public Keyspace withQuota(long bytes) {
        return new Keyspace(prefix, replication, readLevel, writeLevel, sloppy, conflict, eviction, bytes, home);
    }

    public boolean hasHome() {
        return !home.isEmpty();
    }

    public Keyspace withHome(List<String> other) {
        return new Keyspace(prefix, replication, readLevel, writeLevel, sloppy, conflict, eviction, quotaBytes, other);
    }

    /** Whether the keys of both have the same replicas and leaders. */
    public boolean sharesShardsWith(Keyspace other) {
        return replication.equals(other.replication) && home.equals(other.home);
    }

    public Keyspace withEviction(Eviction other) {
        return new Keyspace(prefix, replication, readLevel, writeLevel, sloppy, conflict, other, quotaBytes, home);
    }

    public Keyspace withReplication(Replication other) {
        return new Keyspace(prefix, other, readLevel, writeLevel, sloppy, conflict, eviction, quotaBytes, home);
    }
}
