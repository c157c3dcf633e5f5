package io.ringtail.cluster.fetch;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.MemberSet;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
     * @param told once, not from within this call; null if the member could not be asked, or did not answer in time
     */
    void ask(long memberId, Question question, Consumer<@Nullable Answer> told);

    /**
     * COPIES, as {@code node-protocol.md} specifies it: who has what the receiver has written for a client.
     *
     * @param client by the name that the sender has given it
     * @param sync whether the receiver is to sync its log first
     */
    record Question(long client, boolean sync) {
        public static Question read(MessageReader body) {
            Question question = new Question(body.readLong(), body.readBoolean());
            body.finish();
            return question;
        }

        public MessageWriter write(MessageWriter message) {
            return message.writeLong(client).writeBoolean(sync);
        }
    }

    /**
     * @param synced whether the log was synced
     * @param copies the fewest nodes that have something of it; 0 when nothing is known of the client
     * @param settled whether all replicas have all of it
     * @param acceptors the members that have accepted any of it
     */
    record Answer(boolean synced, int copies, boolean settled, MemberSet acceptors) {
        public static Answer read(MessageReader body) {
            boolean synced = body.readBoolean();
            int copies = body.readByte();
            boolean settled = body.readBoolean();
            MemberSet acceptors = new MemberSet();
            int count = body.readVarint(Topology.MAX_MEMBERS);
            for (int i = 0; i < count; i++) {
                acceptors.add(body.readLong());
            }
            body.finish();
            return new Answer(synced, copies, settled, acceptors);
        }

        public MessageWriter write(MessageWriter message) {
            message.writeBoolean(synced).writeByte(copies).writeBoolean(settled).writeVarint(acceptors.count());
            for (int i = 0; i < acceptors.count(); i++) {
                message.writeLong(acceptors.id(i));
            }
            return message;
        }
    }
}
