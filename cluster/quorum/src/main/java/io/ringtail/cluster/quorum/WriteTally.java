package io.ringtail.cluster.quorum;

import io.ringtail.cluster.ring.Datacenters;
import io.ringtail.cluster.ring.Requirement;
import java.util.Arrays;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The quorum arithmetic of one write: its targets, their answers, and the hints that make up for missing replicas. A
 * <i>target</i> is the index of a member that was sent the write. A <i>part</i> is a data center that the level counts
 * by itself. Pure; confined to the loop.
 */
final class WriteTally {
    enum State {
        UNRESOLVED,
        ACCEPTED,
        REFUSED,
        FAILED
    }

    /** Three replicas, and those that take their place in a hand-over. With more the arrays grow. */
    static final int USUAL_TARGETS = 6;

    private long[] members = new long[USUAL_TARGETS];
    private State[] states = new State[USUAL_TARGETS];
    private long[] standsFor = new long[USUAL_TARGETS];
    private byte[] partOf = new byte[USUAL_TARGETS];
    private int targetCount;
    private int accepted;
    private int refused;
    private int unresolved;

    private int replicas;
    /** What the level asks for. In a sloppy keyspace {@link #needed} may be less. */
    private int wanted;

    private int needed;
    /** Null when all acceptances are one count. */
    private @Nullable Requirement parts;

    private int[] neededOf = new int[2];
    private @Nullable Datacenters datacenters;

    /** Whether a hint for a replica that lacks the write could not be kept, in any attempt. */
    private boolean isHintLost;
    /** Hints of this attempt, in a sloppy keyspace, that are not durable yet. */
    private int unsafeHints;
    /** AcceptanceListener of this node as a stand-in whose hint is not durable: 0 or 1. */
    private int unsafeStandIns;

    void require(Requirement requirement, int ofReplicas, @Nullable Datacenters names) {
        replicas = ofReplicas;
        needed = requirement.needed();
        wanted = needed;
        parts = requirement.isAnywhere() ? null : requirement;
        if (parts != null) {
            datacenters = names;
            if (neededOf.length < requirement.parts()) {
                neededOf = new int[requirement.parts()];
            }
            for (int part = 0; part < requirement.parts(); part++) {
                neededOf[part] = requirement.needed(part);
            }
        }
    }

    /** Asks for no more acceptances than there are targets, in each part and in all, but for one at least. */
    void requireOnlyTargets() {
        needed = Math.min(needed, targetCount);
        if (parts == null) {
            return;
        }
        int sum = 0;
        for (int part = 0; part < parts.parts(); part++) {
            neededOf[part] = Math.min(neededOf[part], countOf(part, null));
            sum += neededOf[part];
        }
        if (sum == 0) {
            // No member that counts can be reached, so any member will do.
            parts = null;
            needed = 1;
        }
    }

    /** @param part that the target counts for; -1 for none */
    int addTarget(long memberId, long insteadOf, int part) {
        if (targetCount == members.length) {
            members = Arrays.copyOf(members, 2 * targetCount);
            states = Arrays.copyOf(states, 2 * targetCount);
            standsFor = Arrays.copyOf(standsFor, 2 * targetCount);
            partOf = Arrays.copyOf(partOf, 2 * targetCount);
        }
        members[targetCount] = memberId;
        states[targetCount] = State.UNRESOLVED;
        standsFor[targetCount] = insteadOf;
        partOf[targetCount] = (byte) part;
        unresolved++;
        return targetCount++;
    }

    void resolve(int target, State state) {
        assert states[target] == State.UNRESOLVED;
        states[target] = state;
        unresolved--;
        accepted += state == State.ACCEPTED ? 1 : 0;
        refused += state == State.REFUSED ? 1 : 0;
    }

    void hintAwaitsLog(boolean ofStandIn) {
        unsafeHints++;
        unsafeStandIns += ofStandIn ? 1 : 0;
    }

    void hintIsDurable(boolean ofStandIn) {
        unsafeHints--;
        unsafeStandIns -= ofStandIn ? 1 : 0;
    }

    /** From now on the write waits for no hint: only acceptances can make it safe. */
    void hintIsLost() {
        isHintLost = true;
    }

    /** Forgets the targets, for the next attempt. */
    void restart() {
        targetCount = 0;
        accepted = 0;
        refused = 0;
        unresolved = 0;
        unsafeHints = 0;
        unsafeStandIns = 0;
    }

    /** Forgets what {@link #restart} keeps, for the next write. */
    void clear() {
        require(Requirement.ofAll(0, 0), 0, null);
        datacenters = null;
        isHintLost = false;
    }

    int targetCount() {
        return targetCount;
    }

    long member(int target) {
        return members[target];
    }

    State state(int target) {
        return states[target];
    }

    /** The replica that a target stands in for; 0 when the target is a replica. */
    long standsFor(int target) {
        return standsFor[target];
    }

    /** The replica that a target is, or stands in for. */
    long replicaOf(int target) {
        return standsFor[target] == 0 ? members[target] : standsFor[target];
    }

    boolean hasTarget(long memberId) {
        for (int i = 0; i < targetCount; i++) {
            if (members[i] == memberId) {
                return true;
            }
        }
        return false;
    }

    int accepted() {
        return accepted;
    }

    int refused() {
        return refused;
    }

    int replicas() {
        return replicas;
    }

    int needed() {
        return needed;
    }

    @Nullable
    Requirement parts() {
        return parts;
    }

    /** Whether every target has answered or failed. */
    boolean isResolved() {
        return unresolved == 0;
    }

    boolean isMet() {
        return parts == null ? accepted >= needed : eachPartHas(parts, false, false);
    }

    /** Whether the quorum is met if the unresolved targets accept. */
    boolean isWithinReach() {
        return parts == null ? accepted + unresolved >= needed : eachPartHas(parts, true, false);
    }

    /** Whether the quorum is met if the refusing targets accept as well. */
    boolean isWithinReachOfRefusing() {
        return parts == null ? accepted + unresolved + refused >= needed : eachPartHas(parts, true, true);
    }

    /** Whether the level is met, or hints will meet it. */
    boolean isSafe() {
        return isLevelMet() || !isHintLost;
    }

    /** Whether the write is safe only by hints that are not durable yet. */
    boolean awaitsHints() {
        return unsafeHints > 0 && !isLevelMet() && !isHintLost;
    }

    private boolean eachPartHas(Requirement by, boolean withUnresolved, boolean withRefused) {
        for (int part = 0; part < by.parts(); part++) {
            int open = withUnresolved ? countOf(part, State.UNRESOLVED) : 0;
            int refusing = withRefused ? countOf(part, State.REFUSED) : 0;
            if (countOf(part, State.ACCEPTED) + open + refusing < neededOf[part]) {
                return false;
            }
        }
        return true;
    }

    private boolean isLevelMet() {
        if (parts == null) {
            return accepted - unsafeStandIns >= wanted;
        }
        for (int part = 0; part < parts.parts(); part++) {
            // An unsafe stand-in is taken off every part, whichever this node counts for.
            if (countOf(part, State.ACCEPTED) - unsafeStandIns < parts.needed(part)) {
                return false;
            }
        }
        return true;
    }

    /** @param state null for any */
    private int countOf(int part, @Nullable State state) {
        int count = 0;
        for (int i = 0; i < targetCount; i++) {
            count += partOf[i] == part && (states[i] == state || state == null) ? 1 : 0;
        }
        return count;
    }

    /** The acceptances and the quorum, for an error reply. */
    String counts() {
        if (parts == null) {
            return counts(accepted, replicas, "", needed);
        }
        StringJoiner text = new StringJoiner("; ");
        for (int part = 0; part < parts.parts(); part++) {
            String where = Quota.where(parts, part, datacenters);
            text.add(counts(countOf(part, State.ACCEPTED), parts.replicas(part), where, neededOf[part]));
        }
        return text.toString();
    }

    private static String counts(int accepted, int replicas, String where, int needed) {
        return accepted + " of " + replicas + " replicas" + where + " have accepted it, " + needed + " are needed";
    }
}
