package io.ringtail.cluster.message;

import io.ringtail.engine.record.CollectionType;

/**
 * The versions of the protocol between nodes that this program speaks. Two nodes speak the newest that both do; what a
 * version has that the one before it has not is listed in {@code docs/formats/node-protocol.md}. A node of version n
 * reads topologies up to version n.
 */
public final class ProtocolVersion {
    /** That of 0.1.0, the first release. The next release speaks 11; no release speaks a version between them. */
    public static final int OLDEST = 7;

    /** The newest that there is. */
    public static final int LATEST = 14;

    /** From which on nodes tell where they serve clients that know clusters. */
    public static final int CLUSTER_CLIENT_PORTS = 11;

    /** From which on a {@code WRITE} may change a part of a value that the replica holds. */
    public static final int PATCHES = 11;

    /** From which on the header of a collection may hold elements itself. */
    public static final int ELEMENTS = 11;

    /** From which on nodes exchange subscriptions, published messages and scripts. */
    public static final int MESSAGES = 11;

    /** From which on there are lists, sorted sets and streams, and clients wait for their elements. */
    public static final int TREES = 11;

    /** From which on nodes answer surveys, and keyspaces may evict. */
    public static final int SURVEYS = 11;

    /** From which on nodes exchange users and secrets, and a forwarded script carries the permissions of its user. */
    public static final int USERS = 11;

    /** From which on partitions have leaders. */
    public static final int LEADERS = 11;

    /** From which on several jobs of a client are forwarded in one message. */
    public static final int JOBS = 12;

    /** From which on a proposal may have the headers of collections as differences. */
    public static final int ABRIDGED_PROPOSALS = 12;

    /** From which on a replica marks its answers and votes while it may have forgotten writes. */
    public static final int AMNESIA = 12;

    /** From which on an entry may name chunks in place of its changes. */
    public static final int CHUNKS = 12;

    /** From which on a scan may ask for the counts of slots in place of their keys. */
    public static final int SLOT_COUNTS = 12;

    /** From which on empty nodes can begin a cluster together. */
    public static final int BOOTSTRAP = 12;

    /** From which on nodes tell what their Sentinels need to know of each other. */
    public static final int SENTINELS = 12;

    /** From which on streams may have producers and released entries, and nodes know the commands for them. */
    public static final int STREAMS_OF_REDIS_8 = 12;

    /** From which on there are JSON documents and sketches. */
    public static final int MODULE_TYPES = 12;

    /** From which on a JSON array may be stored in runs, and a JSON string in pieces. */
    public static final int JSON_RUNS = 13;

    /** From which on a member that is too slow to lead tells whether its disk has room. */
    public static final int SLOW_WITH_ROOM = 12;

    /** From which on a large collection may be in an inode. */
    public static final int INODES = 12;

    /** From which on a topology may say that only owners vote, and may move all partitions of a member at once. */
    public static final int OWNERS_VOTE = 13;

    /** From which on the rules of a user may have limits. */
    public static final int USER_LIMITS = 13;

    /** From which on a tree may have a chain of deltas. */
    public static final int CHAINS = 13;

    /** From which on slots have stamps, and replicas store every proposal from their own copies. */
    public static final int STAMPS = 13;

    /** From which on a topology may have search indexes, and nodes exchange their change lists. */
    public static final int SEARCH = 13;

    /** From which on indexes are altered in place and have synonyms, and SEARCH carries statistics and batches. */
    public static final int SEARCH_ROUNDS = 14;

    /** NAMES, and feeds and followers in the catalog. */
    public static final int FEEDS = 13;

    /** From which on nodes recognize an old copy of a data directory, by HORIZON. */
    public static final int HORIZONS = 14;

    /** From which on a proposal names the slots that were read from the leader's store alone. */
    public static final int TRUSTED_READS = 14;

    /** From which on gossip tells the time that a node goes by. */
    public static final int AGREED_TIME = 14;

    /** From which on a node without the key forwards reads, and bounds their replies. */
    public static final int FORWARDED_READS = 14;
    /** From which on a {@code READ} may ask whether a key has changed since an earlier answer. */
    public static final int READ_TICKS = 14;
    /** A checkpoint frees its old pages in steps. An older leader would leave them behind. */
    public static final int FREE_LISTS = 14;

    /** From which on LEAD tells that a member does not accept clients yet. */
    public static final int WARM_UPS = 14;

    /** From which on LEAD tells that the clients of a member follow the map of slots. */
    public static final int ROUTED_CLIENTS = 14;

    /** From which on LEAD tells that a member offers to lead all shards. */
    public static final int SOLE_LEADER = 14;

    /** From which on a topology may name the followers of each partition. */
    public static final int TEAMS = 14;

    /** From which on a link that is not used may go without pings. */
    public static final int RESTING_LINKS = 14;
    /** From which on frames may be compressed. */
    public static final int COMPRESSED_FRAMES = 14;

    /** From which on the handshake names loops, so that answers may come over the answering loop's own link. */
    public static final int PAIRED_LINKS = 14;

    /** From which on a topology may have homes and lost members. */
    public static final int HOMES_AND_LOSSES = 14;

    /** From which on a replica passes proposals and handed-over partitions on within its data center. */
    public static final int DELEGATES = 14;

    /** From which on a node answers {@code RT.ELEMENTS}, and pauses its writers for a switch-over. */
    public static final int ELEMENT_RANGES = 14;

    /** From which on slots stay in sync through a clearing. */
    public static final int DERIVED_BASES = 14;

    /** From which on a node tells the sender of a job that the job runs in the background. */
    public static final int LONG_JOBS = 14;

    /** From which on forwarded commands and their answers travel in bundles. */
    public static final int BUNDLES = 14;

    /** From which on a candidate can ask for a promise that a replica refuses while it knows a leader. */
    public static final int VACANCIES = 14;

    /** From which on a question for the catalog also asks for flushes that void an index. */
    public static final int FLUSHED_INDEXES = 14;

    /** From which on a replica merges the elements of sets and hashes even if their slot's records are whole. */
    public static final int MERGED_ELEMENTS = 14;

    private static final String PROPERTY = "ringtail.protocol.version";

    /**
     * The newest that this process speaks: {@link #LATEST}, unless {@code -Dringtail.protocol.version} holds it to an
     * older one. Tests do that to have an older node beside newer ones. It keeps no way back to an older program,
     * because the files are still written in the newest formats.
     *
     * <p>A server gives this to its node as an option. The nodes of a simulation differ, so code that runs in a node
     * asks the node or the link for its version.
     */
    public static final int NEWEST = newest(Integer.getInteger(PROPERTY, LATEST));

    private ProtocolVersion() {}

    /** The oldest version that knows a type. No collection of the type is written until all nodes speak it. */
    public static int leastFor(CollectionType type) {
        return switch (type) {
            case SET -> OLDEST;
            case HASH -> ELEMENTS;
            case LIST, SORTED_SET, STREAM -> TREES;
            case JSON, BLOOM, CUCKOO, COUNT_MIN, TOP_K, T_DIGEST -> MODULE_TYPES;
        };
    }

    private static int newest(int asked) {
        if (asked < OLDEST || asked > LATEST) {
            throw new IllegalArgumentException(PROPERTY + " is " + asked + ", can be " + OLDEST + " to " + LATEST);
        }
        return asked;
    }
}
