package io.ringtail.cluster.flaw;

/**
 * A mistake that can be planted in a node, so that a test can prove that the checkers would see it.
 *
 * <p>Nodes are handed an {@link java.util.EnumSet} of these with their options. In production it is empty; no
 * configuration can fill it. Each place that honours a flaw does the wrong thing in one line and the right thing
 * otherwise.
 */
public enum Flaw {
    /** The coordinator is content with one answer fewer than the consistency level asks for, though never with none. */
    QUORUM_ONE_SHORT,
    /** A read is answered with what the coordinator itself holds, and nobody is asked to confirm it. */
    READ_UNCONFIRMED,
    /** A read merges what the replicas said and answers, but writes nothing back to those that were behind. */
    NO_READ_REPAIR,
    /** A hint is deleted when it has been sent, not when it has been acknowledged. */
    HINT_DELETED_EARLY,
    /** Who proposes a topology takes it for decided as soon as it has accepted it itself. */
    EPOCH_WITHOUT_MAJORITY,
    /**
     * Versions are what the wall clock says: neither what other nodes have been heard to say nor what was said before
     * holds it back from going backwards.
     */
    WALL_CLOCK_VERSIONS,
    /** Of two records of one key the one that arrived last is kept, whatever their versions. */
    MERGE_BY_ARRIVAL,
    /**
     * A write does not mark the leaf of the Merkle tree that it falls into: what it changed is taken to be as it was
     * hashed before.
     */
    LEAF_NOT_MARKED,
    /** Replicas that compare what they hold do not tell each other which databases were cleared. */
    CLEARING_NOT_COMPARED,
    /**
     * While a partition is handed over, writes go to the replicas of before only, and are content with their quorum.
     */
    HANDOVER_WITHOUT_JOINT_QUORUMS,
    /** A replica takes a partition for handed over when all but the last page of it has been. */
    TRANSFER_CUT_SHORT,
    /**
     * A tombstone is forgotten as soon as this node itself has nothing that it hides, whether or not all replicas have
     * it.
     */
    TOMBSTONE_DROPPED_BY_DATE,
    /** A replica takes itself for whole though it could not compare with all others. */
    WHOLE_WITHOUT_ALL,
    /**
     * A write to a key that keeps siblings replaces everything that its node has read, whatever context the client
     * gave.
     */
    CONTEXT_IGNORED,
    /** A write to a key that keeps siblings replaces nothing, whatever context the client gave. */
    CONTEXT_FORGOTTEN,
    /**
     * A write at a {@code LOCAL_} level is content with as many acceptances as that asks for, from whichever data
     * center they come.
     */
    LOCAL_COUNTS_REMOTE,
    /**
     * Of a key that keeps siblings the new one is sent alone, and says nevertheless that all that its node has ever
     * written of the key is known.
     */
    SIBLING_SENT_ALONE,

    /** Partitions have no leaders, as while an older node is a member. */
    NO_LEADERS,

    /** A node that starts again has forgotten its terms. */
    PROMISE_NOT_LOGGED,

    /** A replica accepts entries of a term that it has promised to refuse. */
    OLD_TERM_ACCEPTED,

    /** A leader puts an entry into its store as it proposes it. */
    STORED_BEFORE_COMMITTED,

    /** A new leader does not finish the entries that it is told of. */
    ENTRIES_NOT_ADOPTED,

    /** A new leader finishes entries that an earlier leader has passed over. */
    VOID_ENTRY_ADOPTED,

    /** A replica forgets an entry as soon as its own store has it. */
    APPLIED_ENTRY_NOT_KEPT,

    /** A replica answers a read although it has accepted a change of the key that is not in its store. */
    READ_PASSES_ENTRY,

    /** A leader takes no notice of the clocks of those who elect it or submit writes. */
    CLOCK_NOT_TOLD,

    /** A command that has changed nothing is answered without a look at the term. */
    UNCHANGED_UNCONFIRMED,

    /** A leader trusts its own store from the start of its term. */
    LEADER_READS_ALONE,

    /** A write that has read nothing goes past the leader. */
    BLIND_WRITE_UNLED,

    /** A write of unknown outcome is submitted again without a look at its key. */
    UNKNOWN_WRITE_REPEATED,

    /** Each node judges by its own clock whether a key has expired. */
    END_NOT_WRITTEN,

    /** A hand-over ends without an election among the old and the new replicas. */
    HANDOVER_UNLED,

    /** A read of several records does not check that they were current at one moment. */
    MOMENT_UNCHECKED,

    /** A replica that has lost power, or runs on an old copy, counts toward majorities at once. */
    AMNESIA_IGNORED,

    /** A replica that has forgotten entries compares its data without a new election before. */
    CAUGHT_UP_UNELECTED,

    /** A leader goes on in its term after an entry or a loan has ended with an unknown outcome. */
    TERM_OUTLIVES_DOUBT,

    /** A node alone commits a spill that it has not synced. */
    SPILL_NOT_SYNCED,

    /** An inode is freed because one replica takes it for an orphan, without a look at its key under the lock. */
    ORPHAN_UNCHECKED,

    /** Nothing knows that the clock of a suspended command stands still: its keys expire meanwhile. */
    STOPPED_CLOCK_UNKNOWN,

    /** The jobs of a group are answered as soon as they have run, whatever becomes of their entry. */
    REPLY_BEFORE_ENTRY,
    /** A job that cannot end in its group leaves its changes there. */
    FAILED_JOB_KEPT,

    /** A command uses a resident tree that lacks deltas of its header's chain. */
    STALE_RESIDENT_USED,

    /** A leader goes on with a resident tree that has the changes of a void entry. */
    VOID_DELTA_KEPT,

    /** A checkpoint goes on to its next step, and in the end to its root, although the last step was void. */
    ROOT_BEFORE_PAGES,

    /** A checkpoint puts the mark at its end, which makes the deltas void that were made meanwhile. */
    DELTA_DROPPED_EARLY,

    /** Roots that were written at the same time are merged without their chains. */
    CHAIN_NOT_MERGED,

    /** A replica's count passes proposals that it has not stored. */
    GAP_IGNORED,

    /** A replica confirms a stamp although it has stored later proposals. */
    STAMP_UNCONFIRMED,

    /** A new leader goes on counting from its own stamp, which no majority has confirmed. */
    BASE_CONTINUED_UNTRUSTED,

    /** A leader reads its own store although that lacks the entry of a borrower. */
    LOAN_KEEPS_TRUST,

    /** A borrower keeps a record that it has read before it had the lock, although the slot has changed since. */
    READ_BEFORE_LOAN_KEPT,

    /** A record that comes in no proposal leaves its slot in sync. */
    STRAY_KEEPS_SYNC,
    /** A replica that has taken a clearing keeps the stamp of those that have not. */
    CLEARING_KEEPS_BASE,
    /** A leader reads its own store although that lacks the clearing of a borrower. */
    MISSED_CLEARING_KEEPS_TRUST,

    /** A follower takes its leader's stamp without comparing the records. */
    SYNC_UNCOMPARED,

    /** A follower comes into sync without the proposals that were made during its comparison. */
    SYNC_WITHOUT_TAIL,

    /** A replica forgets a proposal that it has not stored, without a read of its keys. */
    DROPPED_UNFETCHED,

    /**
     * A replica puts a whole record in the place of its own, although it has stored other proposals than the leader.
     */
    REPLACED_OUT_OF_ORDER,

    /** A follower passes on the answers that came with a proposal, although it has not accepted the proposal. */
    REPLY_BEFORE_ACCEPTANCE,
    /** A replica searches its index without asking other replicas what has changed. */
    SEARCH_WITHOUT_CATCHING_UP,
    /** A replica relies on its position in another one's change list, without fetching what came before it. */
    POSITION_WITHOUT_REPAIR,
    /** An index is committed before the commit log is synced, so a power cut leaves it ahead of the store. */
    INDEX_AHEAD_OF_LOG,
    /** A search believes a key of which its replica has the header, and not yet the fields. */
    PARTIAL_KEY_BELIEVED,
    /** A start does not list the changes of the commit log that the change list lacks. */
    START_WITHOUT_LISTING,
    /** A feed appends entries without checking that its position is still the stored one. */
    FORMER_POSITION_UNCHECKED,

    /** A restore judges each record by its own time, and so may cut inside a transaction. */
    RESTORE_CUTS_BY_RECORD,

    /** Replicas take keys from a node that runs on an old copy, although their deletion has been settled since. */
    OLD_COPY_BELIEVED,

    /**
     * A key whose dead record may have been purged somewhere is written again without a floor that hides that record.
     */
    LIFE_WITHOUT_FLOOR,

    /** A node keeps the stamps of the slots that it has handed over, and goes on from them when the slots return. */
    STAMP_OUTLIVES_PARTITION,

    /** A node keeps the resident trees that it had while it was alone, and uses them when it is alone again. */
    TREE_OUTLIVES_PARTITION,

    /** A large key that changes while it is compared for a follower is not compared again. */
    CHANGE_DURING_PASS_FORGOTTEN,

    /** A node takes the size of a keyspace from its own replicas alone. */
    QUOTA_OF_OWN_REPLICAS,

    /** A follower accepts what its leader has made of its own store, although the follower holds a weak write. */
    TRUSTED_READ_UNCONFIRMED,
    /** After a loss, a mere majority of the surviving replicas is a quorum. */
    SURVIVORS_COUNT_MAJORITY,
    /** The survivors of a loss go back to majorities without having sent each other their records. */
    SURVIVORS_NOT_EQUALIZED,
    /** A loss gets the very next epoch, although the lost members may have decided later ones. */
    LOSS_WITHOUT_EPOCH_GAP,
    /** A member that was given up as lost goes on serving when it returns. */
    LOST_MEMBER_SERVES,
    /** A member that was given up as lost delivers its hints when it returns. */
    LOST_MEMBER_DELIVERS_HINTS,
    /** A delegate has its data center store a proposal that still lacks one acceptance. */
    DELEGATE_COMMITS_EARLY,
    /** A replica lets a proposal be taken back although it has told a candidate of it. */
    TOLD_ENTRY_RETRACTED,
    /** A leader gives a plain write its version, although its quorum may hold a later weak write. */
    BLIND_WRITE_UNCONFIRMED,
    /** When keyspaces get other shards, the new leaders ignore the entries of the former shards. */
    RESHARDING_UNFENCED
}
