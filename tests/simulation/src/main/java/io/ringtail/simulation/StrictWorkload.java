package io.ringtail.simulation;

import io.ringtail.simulation.check.Violation;
import java.util.List;

/** The clients of a strict run, and the histories that they keep. Confined to the world's thread. */
public interface StrictWorkload {
    /** What the clients of a run do. From {@link #SEARCH} on, the nodes have search, feeds, followers and quotas. */
    enum Kind {
        /** Short pipelines over keys of many types and slots: {@link FamilyClients}. */
        FAMILIES,
        /** Deep pipelines and {@code WATCH} on one or two keys: {@link HotKeyClients}. */
        HOT_KEYS,
        /** Producers, consumers and waiting clients: {@link QueueClients}. */
        QUEUES,
        /** Long scripts, spills, inodes and orphans: {@link FamilyClients} with {@link LongCommands}. */
        LONG_COMMANDS,
        /** Hashes and JSON documents, their indexes, and searches: {@link SearchClients}. */
        SEARCH,
        /** Keys of many types under the prefix of a feed: {@link FeedClients}. */
        FEED,
        /** Large collections, and a follower of one node: {@link FollowerClients}. */
        FOLLOWER,
        /** A keyspace that is filled beyond its quota, and emptied: {@link QuotaClients}. */
        QUOTA
    }

    /** Adds a client, which works until {@link #stop}. */
    void addClient();

    /** Whether its clients may delete the keys of others. */
    default boolean clearsDatabase() {
        return false;
    }

    /** The faults are over. The last commands and reads are tried until they succeed. */
    void stop();

    /** Whether the last reads have succeeded. */
    boolean isDone();

    List<Violation> check();
}
