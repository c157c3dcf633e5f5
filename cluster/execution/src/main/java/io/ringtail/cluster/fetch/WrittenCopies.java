package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.MemberSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who has what one client has written: what was written here, counted as it is accepted, and what other nodes wrote for
 * it, which are asked when the client wants to know.
 *
 * <p>Made with the client's {@link ClientState}. Confined to the loop. An ordinary command costs it nothing but the
 * counting; one carried out elsewhere a look into a short list.
 */
final class WrittenCopies {
    /** A member that has carried out commands of the client. */
    private static final class Carrier {
        final long id;

        /** The least that is known of what it has written: what its answers promised, or what it has told. */
        int copies = Integer.MAX_VALUE;

        boolean isSettled;

        Carrier(long id) {
            this.id = id;
        }
    }

    /** Of what was written here; of a command carried out for another node it is that node's client's. */
    final Acceptances own = new Acceptances();

    /** By which others know the client; 0 before any of its commands was carried out elsewhere. */
    private long clientName;

    private final List<Carrier> carriers = new ArrayList<>(0);
    private boolean isToldOf;
    private final MemberSet acceptors = new MemberSet();

    long clientName(PeerRequests requests) {
        if (clientName == 0) {
            clientName = requests.newClientName();
        }
        return clientName;
    }

    /**
     * A member carries out a command.
     *
     * @param atLeast how many will have it when it is answered
     */
    void carriedBy(long memberId, int atLeast) {
        if (isToldOf) {
            isToldOf = false;
            carriers.removeIf(each -> each.isSettled);
        }
        Carrier carrier = find(memberId);
        if (carrier == null) {
            carrier = new Carrier(memberId);
            carriers.add(carrier);
        }
        carrier.copies = Math.min(carrier.copies, atLeast);
        carrier.isSettled = false;
    }

    private @Nullable Carrier find(long memberId) {
        for (int i = 0; i < carriers.size(); i++) {
            if (carriers.get(i).id == memberId) {
                return carriers.get(i);
            }
        }
        return null;
    }

    long clientName() {
        return clientName;
    }

    int carrierCount() {
        return carriers.size();
    }

    long carrier(int index) {
        return carriers.get(index).id;
    }

    /** A carrier has said how many have what it wrote; 0 when it does not know. */
    void told(long memberId, PeerRequests.Answer answer) {
        acceptors.addAll(answer.acceptors());
        Carrier carrier = find(memberId);
        if (carrier != null && answer.copies() > 0) {
            carrier.copies = answer.copies();
            carrier.isSettled = answer.settled();
        }
    }

    /**
     * The fewest nodes that have something that was carried out elsewhere; {@link Integer#MAX_VALUE} when nothing was.
     */
    int elsewhere() {
        int fewest = Integer.MAX_VALUE;
        for (Carrier carrier : carriers) {
            fewest = Math.min(fewest, carrier.copies);
        }
        return fewest;
    }

    /** Who has any of it, as far as is known: after the carriers have been asked, all. */
    MemberSet holders() {
        MemberSet all = new MemberSet();
        all.addAll(own.acceptors());
        all.addAll(acceptors);
        for (Carrier carrier : carriers) {
            all.add(carrier.id);
        }
        return all;
    }

    /** The client has been told. */
    void told() {
        own.told();
        isToldOf = true;
        acceptors.clear();
    }
}
