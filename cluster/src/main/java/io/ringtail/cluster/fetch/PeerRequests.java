package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.MemberSet;
import java.util.List;
import java.util.function.Consumer;

/** Asks other members for locks, and for what became of a client's writes there. Confined to the loop. */
public interface PeerRequests {
    /** A name for a client, by which other nodes know whose commands they carry out. */
    long newClientName();

    /**
     * Asks a member, which may be this node, for locks.
     *
     * @param requests in the order of their slots
     * @param told once, and not from within this call, whether all are granted
     */
    LockGrant borrow(long memberId, List<LockGrant.Request> requests, boolean waits, Consumer<Boolean> told);

    /**
     * Asks a member, which may be this one, how many nodes have what it has written for a client.
     *
     * @param sync whether the member is to sync its log first, whatever its policy
     * @param listener told once, not from within this call
     */
    void ask(long memberId, long client, boolean sync, CopiesListener listener);

    /** Told what a member has said of a client's writes. */
    interface CopiesListener {
        /**
         * @param synced whether its log was synced after it was asked
         * @param copies the fewest nodes that have one of the writes; 0 when the member knows nothing of the client
         * @param settled whether all replicas have all of it
         * @param acceptors who have accepted any of it, valid until this returns
         */
        void told(boolean synced, int copies, boolean settled, MemberSet acceptors);

        /** It could not be asked, or did not answer in time. */
        void failed();
    }
}
