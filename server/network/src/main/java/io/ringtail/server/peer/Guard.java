package io.ringtail.server.peer;

import io.ringtail.cluster.topology.Member;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides with whom a node has links, in both directions. A link gives full access, so a node that is
 * {@linkplain Protection protected} against clients has links only with
 *
 * <ol>
 *   <li>a node that proves the cluster secret or, if there is none, a password. That is how new nodes get in;
 *   <li>a member that proves the key that was found at its address. So members stay linked whatever becomes of the
 *       passwords, also a member that was down when they changed;
 *   <li>a member from before there were keys, while it runs without one. It cannot prove anything, so this node calls
 *       back: the process at the member's address must have the incarnation that the connection claims. Who knows that
 *       number has read it at the old member's port, which lets everybody in anyway. Once the member has shown a key,
 *       this way is closed for good.
 * </ol>
 *
 * <p>One per {@link PeerNetwork}. Safe for concurrent use.
 */
final class Guard {
    private static final Logger LOG = LoggerFactory.getLogger(Guard.class);

    private enum Stage {
        /** It has no topology yet, and connects only to the nodes that {@code join} names. */
        JOINING,
        /** The same, and one of those nodes has no key or knows of a member without one. */
        JOINING_AN_UPGRADE,
        MEMBER
    }

    private final Protection protection;
    private final MemberKeys known;

    /** The incarnations that nodes without a key have told when this node connected to them. */
    private final Map<Long, Long> incarnations = new ConcurrentHashMap<>();

    /** Changed under the monitor. */
    private volatile Stage stage = Stage.JOINING;

    Guard(Protection protection, MemberKeys known) {
        this.protection = protection;
        this.known = known;
    }

    boolean isOn() {
        return protection.isOn();
    }

    List<byte[]> passwords() {
        return protection.passwords();
    }

    MemberKeys known() {
        return known;
    }

    /** Whether a link with that pass may be open now. */
    boolean honours(Pass pass) {
        return !isOn()
                || switch (pass) {
                    case Pass.BySecret _ -> true;
                    case Pass.ByKey(long nodeId, NodeKey.Public key) -> known.hasKey(nodeId, key);
                    case Pass.ByName(long nodeId, long incarnation) ->
                        Long.valueOf(incarnation).equals(incarnations.get(nodeId)) && mayBeKeyless(nodeId);
                };
    }

    private synchronized boolean mayBeKeyless(long nodeId) {
        return stage != Stage.MEMBER || known.isKeyless(nodeId);
    }

    /** The other members, whenever the topology changes. */
    synchronized void members(List<Member> others) {
        known.members(others.stream().map(Member::id).collect(Collectors.toSet()), stage == Stage.JOINING_AN_UPGRADE);
        stage = Stage.MEMBER;
        incarnations.keySet().removeIf(id -> !known.isKeyless(id));
    }

    /**
     * A node has answered a connection of this one, and has proved nothing yet.
     *
     * @param isAtMembersAddress whether the topology has that address for that node
     */
    synchronized void answered(Handshake.Challenge challenge, boolean isAtMembersAddress) {
        long nodeId = challenge.identity().nodeId();
        NodeKey.Public key = challenge.key();
        if (key != null) {
            // Members that have no password in common get through their upgrade too.
            if (isAtMembersAddress && known.isKeyless(nodeId)) {
                known.noteKey(nodeId, key);
            }
            return;
        }
        if (isAtMembersAddress && !isOn()) {
            known.noteKeyless(nodeId);
        }
        if (stage != Stage.MEMBER || (isAtMembersAddress && known.isKeyless(nodeId))) {
            Long before = incarnations.put(nodeId, challenge.identity().incarnation());
            if (before == null && isOn()) {
                LOG.warn(
                        "node {} runs an older version, whose node port lets everybody in: upgrade it soon",
                        String.format(Locale.ROOT, "%012x", nodeId));
            }
        }
    }

    /** A connection of this node has passed the handshake. */
    synchronized void linked(Handshake.Challenge challenge, boolean isAtMembersAddress) {
        NodeKey.Public key = challenge.key();
        if (key != null && isAtMembersAddress) {
            known.noteKey(challenge.identity().nodeId(), key);
        }
        if (stage == Stage.JOINING && (key == null || challenge.knowsKeyless())) {
            stage = Stage.JOINING_AN_UPGRADE;
        }
    }

    /** Nothing listens at a member's address, so whoever claims to be that process is not. */
    void absent(long memberId) {
        incarnations.remove(memberId);
    }
}
