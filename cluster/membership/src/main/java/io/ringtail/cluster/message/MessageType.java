package io.ringtail.cluster.message;

import org.jspecify.annotations.Nullable;

/** The first byte of a message. Requests are even, the answer to a request is its code plus one. */
public enum MessageType {
    /** Records to merge, for a replica. */
    WRITE(2),
    WRITE_REPLY(3),
    /** Keys to read, whole or as digests, from a replica. */
    READ(4),
    READ_REPLY(5),
    /** A client's command, carried out where it should be. */
    FORWARD(6),
    FORWARD_REPLY(7),
    /** A stretch of the keys a member holds. */
    SCAN(8),
    SCAN_REPLY(9),
    /** A database made void. */
    CLEAR(10),
    CLEAR_REPLY(11),
    /** Versions that a coordinator holds, for a replica to say which it holds otherwise. */
    CONFIRM(12),
    CONFIRM_REPLY(13),
    /** How many nodes have what a client's forwarded commands have written; or that the log be synced. */
    COPIES(14),
    COPIES_REPLY(15),
    /** Heartbeats. */
    GOSSIP(16),
    GOSSIP_REPLY(17),
    /** Consensus on the next epoch: first phase, second phase. */
    PREPARE(18),
    PREPARE_REPLY(19),
    ACCEPT(20),
    ACCEPT_REPLY(21),
    /** A topology that has been decided. */
    DECIDED(22),
    DECIDED_REPLY(23),
    /** A node asks to become a member. */
    JOIN(24),
    JOIN_REPLY(25),
    /** A node that is its cluster's only one, and holds no data, is asked to join another. */
    INVITE(26),
    INVITE_REPLY(27),
    /** Empty nodes decide the first topology of their cluster. */
    BOOTSTRAP(28),
    BOOTSTRAP_REPLY(29),
    /** Hashes of ranges, for a replica to say which of its own differ. */
    COMPARE(32),
    COMPARE_REPLY(33),
    /** The keys and versions that a replica holds in a range whose hashes differ. */
    LIST(34),
    LIST_REPLY(35),
    /** Whole records that a replica was found to lack. */
    FETCH(36),
    FETCH_REPLY(37),
    /** How far a member is with what it hands over. */
    TRANSFERS(40),
    TRANSFERS_REPLY(41),
    /**
     * Records to merge, for a replica and others of its data center that it passes them on to. Answered with a
     * {@link #WRITE_REPLY} for each of them.
     */
    RELAY(42),
    /** What the clients of a node listen to. */
    LISTEN(44),
    LISTEN_REPLY(45),
    /** Published messages and changed keys. Answered only if its id is not 0. */
    PUBLISH(46),
    PUBLISH_REPLY(47),
    /** Scripts and function libraries. */
    SCRIPTS(48),
    SCRIPTS_REPLY(49),
    /** The lock of a slot, for a script that runs at another node. */
    LOCK(50),
    LOCK_REPLY(51),
    /** A client begins to wait for elements of a key, or stops. Not answered. */
    AWAIT(52),
    /** A question to all nodes, for the status and for eviction. */
    SURVEY(58),
    SURVEY_REPLY(59),
    /** It is a waiting client's turn. */
    OFFER(54),
    OFFER_REPLY(55),
    /** Users and the secret of the cluster. */
    USERS(56),
    USERS_REPLY(57),
    /** Entries for the replicas of their partitions to accept. */
    PROPOSE(60),
    PROPOSE_REPLY(61),
    /** Proposals that a majority has in its stores. Not answered. */
    FORGET(62),
    /** One step of an election. */
    ELECT(64),
    ELECT_REPLY(65),
    /** What a node leads, and whom it reaches. Not answered. */
    LEAD(66),
    /** Asks a leader for a new term, which settles the entries of the old one. Not answered. */
    RENEW(68),
    /** Writes that have read nothing, for the leader of their keys. */
    SUBMIT(70),
    SUBMIT_REPLY(71),
    /** Jobs of one client, for the queue of one slot. */
    JOBS(72),
    JOBS_REPLY(73),

    /** A proposal is committed: its holders store it. */
    COMMIT(74),
    COMMIT_REPLY(75),

    /** What a replica holds of some slots, by name. */
    STAMPS(76),
    STAMPS_REPLY(77),
    /** A page of a replica's change list. */
    CHANGES(78),
    CHANGES_REPLY(79),
    /** A request to a search index, for some partitions. */
    SEARCH(80),
    SEARCH_REPLY(81),
    /** The keys that a page of a member's change list names, for a feed or a follower. */
    NAMES(82),
    NAMES_REPLY(83),

    /** Up to when a member may have forgotten deletions. */
    HORIZON(84),
    HORIZON_REPLY(85),
    /** A proposal for the replicas of the receiver's data center. Answered with a {@link #PROPOSE_REPLY} for each. */
    DELEGATE(86),
    /** A proposal has found no majority: its holders drop it, so that its commands can run again. */
    RETRACT(88),
    RETRACT_REPLY(89),
    /** Comes before the answer to a request that has turned out to take long. */
    STILL_RUNNING(91),
    /** Several {@link #JOBS} and {@link #SUBMIT} in one message. */
    BUNDLE(92),
    /** Answers to such requests, and the pace that their receiver asks for. */
    BUNDLE_REPLY(93);

    private static final @Nullable MessageType[] BY_CODE = new MessageType[128];

    static {
        for (MessageType type : values()) {
            BY_CODE[type.code] = type;
        }
    }

    private final int code;

    MessageType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Whether it answers another message. */
    public boolean isReply() {
        return (code & 1) == 1;
    }

    /** The type of that code; null when there is none. */
    public static @Nullable MessageType of(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
