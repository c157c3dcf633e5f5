package io.ringtail.cluster.replication;

import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.stamp.SlotStamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The holder of an entry's locks. It is told once how the entry has ended, on its loop, and then lets go of them. */
public interface EntryListener {

    enum Fate {
        /** Committed, and in the stores of as many replicas as its level asks for. Its slots' stamps count it. */
        APPLIED,
        /** The same, but its records have gone to the stores without stamps. */
        STORED,
        /** It will never take effect. */
        VOID,
        /** The next leader decides. The terms of its locks must end before the locks go to anybody else. */
        UNKNOWN;

        public boolean isDone() {
            return this == APPLIED || this == STORED;
        }

        /** Lets go of a lock of this node whose entry has ended so. */
        public void release(LocalShards node, long shardId, long term, int slot) {
            if (this != APPLIED) {
                node.stamps.layout().forEachOf(slot, SlotStamp::lose);
            }
            if (!isDone()) {
                node.doubt(node.shard(shardId), term);
            }
            node.locks.release(slot);
        }
    }

    /** Has the client's trace, and counts acceptances for {@code WAIT}. */
    WriteGroup group();

    /** How many commands wait for the entry. */
    default int commandCount() {
        return 1;
    }

    /** The changes, if the entry only names them. */
    default @Nullable Chunks chunks() {
        return null;
    }

    /** Asked once, when the entry is sent: the answers to followers that hold if it is committed. */
    default List<AnswerAhead> answersAhead() {
        return List.of();
    }

    /** The failure is null if the entry is done. */
    void ended(Fate fate, @Nullable Failure failure);

    /** Whose disk has kept an entry from being committed. */
    enum FullDisk {
        /** This node's. The other replicas can commit the changes under another leader. */
        OWN,
        /** Another replica's. Enough replicas have room, but one of them is silent for the moment. */
        OTHER,
        /** Too many replicas are full or down, and another leader would fare no better. */
        MOST
    }

    /** Comes before {@link #ended}. */
    default void metFullDisk(FullDisk whose) {}
}
