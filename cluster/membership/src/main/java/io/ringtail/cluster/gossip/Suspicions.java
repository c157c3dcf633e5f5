package io.ringtail.cluster.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Whom one node suspects and whom it takes for down, by the indexes of its {@link GossipView}. Pure: times are handed
 * in. Confined to one thread.
 *
 * <p>A member is suspected when its detector says so. It is down when this node suspects it and so does at least one
 * other that this node does not suspect; where no other is left (a cluster of two, a last survivor), this node's word
 * is enough. As soon as its heartbeat moves it is neither.
 *
 * <p>That this node has to be one of the two makes a returning member up at once, while what others said of it is
 * still about; and since heartbeats reach all, who is dead is soon silent to all.
 */
final class Suspicions {
    enum Standing {
        TRUSTED,
        SUSPECTED,
        /** A member that is down is suspected too. */
        DOWN
    }

    private final GossipOptions options;
    private PhiAccrualDetector[] detectors = new PhiAccrualDetector[0];
    private Standing[] standings = new Standing[0];

    Suspicions(GossipOptions options) {
        this.options = options;
    }

    /**
     * Other members: at each index, the index it had before, negative when it was none. The silence of new ones
     * counts from now on.
     */
    void rearrange(int[] oldIndexes, long nowNanos) {
        int count = oldIndexes.length;
        PhiAccrualDetector[] nextDetectors = new PhiAccrualDetector[count];
        Standing[] nextStandings = new Standing[count];
        for (int i = 0; i < count; i++) {
            int old = oldIndexes[i];
            nextDetectors[i] = old >= 0 ? detectors[old] : new PhiAccrualDetector(options, nowNanos);
            nextStandings[i] = old >= 0 ? standings[old] : Standing.TRUSTED;
        }
        detectors = nextDetectors;
        standings = nextStandings;
    }

    /** For so long it was this node that did not listen. */
    void forgive(long nanos, long nowNanos) {
        for (PhiAccrualDetector detector : detectors) {
            detector.forgive(nanos, nowNanos);
        }
    }

    /** The member's heartbeat has moved, or a new incarnation of it has been heard of. Returns its standing so far. */
    Standing heard(int index, boolean newIncarnation, long nowNanos) {
        if (newIncarnation) {
            detectors[index] = new PhiAccrualDetector(options, nowNanos);
        } else {
            detectors[index].heard(nowNanos);
        }
        Standing before = standings[index];
        standings[index] = Standing.TRUSTED;
        return before;
    }

    /** Suspects who has been silent for too long; returns whether somebody has. */
    boolean suspect(int selfIndex, long nowNanos) {
        boolean isAnyNew = false;
        for (int i = 0; i < detectors.length; i++) {
            if (i != selfIndex && !isSuspected(i) && detectors[i].isSuspected(nowNanos)) {
                standings[i] = Standing.SUSPECTED;
                isAnyNew = true;
            }
        }
        return isAnyNew;
    }

    /** Takes for down whom another suspects too; returns who was not before. */
    List<Integer> condemn(int selfIndex, GossipView view) {
        List<Integer> fallen = new ArrayList<>();
        for (int i = 0; i < standings.length; i++) {
            if (standings[i] == Standing.SUSPECTED && isSeconded(i, selfIndex, view)) {
                standings[i] = Standing.DOWN;
                fallen.add(i);
            }
        }
        return fallen;
    }

    /** Whether a member that is not suspected itself suspects that one too, or none is left that could. */
    private boolean isSeconded(int index, int selfIndex, GossipView view) {
        boolean hasOthers = false;
        for (int i = 0; i < standings.length; i++) {
            if (i != selfIndex && !isSuspected(i)) {
                @Nullable MemberState state = view.state(i);
                if (state != null && state.suspects().contains(view.id(index))) {
                    return true;
                }
                hasOthers = true;
            }
        }
        return !hasOthers;
    }

    boolean isSuspected(int index) {
        return standings[index] != Standing.TRUSTED;
    }

    boolean isDown(int index) {
        return standings[index] == Standing.DOWN;
    }

    int suspectedCount() {
        return (int) indexesWhere(this::isSuspected).count();
    }

    /** The ids of the suspected, as many as a state may hold. */
    Set<Long> suspects(GossipView view) {
        return Arrays.stream(idsWhere(this::isSuspected, view))
                .limit(MemberState.MAX_SUSPECTS)
                .boxed()
                .collect(Collectors.toSet());
    }

    /** What other threads get to see. */
    Liveness liveness(GossipView view) {
        return new Liveness(idsWhere(this::isDown, view), idsWhere(this::isSuspected, view), view.states());
    }

    private long[] idsWhere(IntPredicate isSo, GossipView view) {
        return indexesWhere(isSo).mapToLong(view::id).toArray();
    }

    private IntStream indexesWhere(IntPredicate isSo) {
        return IntStream.range(0, standings.length).filter(isSo);
    }
}
