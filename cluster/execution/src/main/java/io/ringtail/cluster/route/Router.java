package io.ringtail.cluster.route;

import static io.ringtail.cluster.route.Trait.CLEARS;
import static io.ringtail.cluster.route.Trait.CONTENDED;
import static io.ringtail.cluster.route.Trait.EXCLUDES_WRITERS;
import static io.ringtail.cluster.route.Trait.FIRST_KEY;
import static io.ringtail.cluster.route.Trait.KEYWISE;
import static io.ringtail.cluster.route.Trait.LAST_KEY;
import static io.ringtail.cluster.route.Trait.NEEDS_LOCKS;
import static io.ringtail.cluster.route.Trait.NEEDS_PARTS;
import static io.ringtail.cluster.route.Trait.NEEDS_REPLICA;
import static io.ringtail.cluster.route.Trait.QUEUED;
import static io.ringtail.cluster.route.Trait.READ;
import static io.ringtail.cluster.route.Trait.SCRIPT;
import static io.ringtail.cluster.route.Trait.STAYS;
import static io.ringtail.cluster.route.Trait.TRANSACTION;
import static io.ringtail.cluster.route.Trait.TRAVELS;
import static io.ringtail.cluster.route.Trait.UNDECLARED_KEYS;

import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.Set;

/**
 * Chooses the {@link Route} of a job. Pure.
 *
 * <p>A job is led if one of its keys is strict. With one lock, or with several of a sole leader, it goes to the
 * leader. Other locks it borrows, at a replica of its <i>queue key</i>, or here if it reads nothing. A job that is not
 * led goes to the primary of its slot, or runs in parts. A strict read of one slot goes to a replica if this node is
 * none.
 */
public final class Router {

    private static final int NONE = -1;

    private Router() {}

    public static Route route(List<Key> keys, int queueKeyIndex, Set<Trait> traits, Places places) {
        if (!traits.contains(EXCLUDES_WRITERS)) {
            return routeRead(keys, traits, places);
        }
        return isLed(keys, traits, places)
                ? routeLed(keys, queueKeyIndex, traits, places)
                : routeUnled(keys, traits, places);
    }

    private static Route routeRead(List<Key> keys, Set<Trait> traits, Places places) {
        long reader = isForeignRead(keys, traits, places) ? places.reader(keys.getFirst()) : Places.NOBODY;
        return reader == Places.NOBODY
                ? Route.QUORUM_READ
                : new Route.AtOwner(reader, 0, keys.getFirst().slot(), true);
    }

    /** Whether the job is a strict read of one slot that this node does not hold, or not in time. */
    public static boolean isForeignRead(List<Key> keys, Set<Trait> traits, Places places) {
        return traits.contains(TRAVELS)
                && !traits.contains(STAYS)
                && !keys.isEmpty()
                && (traits.contains(Trait.LAGS) || !places.isReplicaOf(keys.getFirst()))
                && haveOneLock(keys, places)
                && places.isLed(keys.getFirst(), false);
    }

    private static boolean isLed(List<Key> keys, Set<Trait> traits, Places places) {
        for (int i = 0; i < keys.size(); i++) {
            if (places.isLed(keys.get(i), !traits.contains(READ))) {
                return true;
            }
        }
        return traits.contains(CLEARS) && places.isClearingLed();
    }

    private static Route routeLed(List<Key> keys, int queueKeyIndex, Set<Trait> traits, Places places) {
        if (traits.contains(CLEARS) || traits.contains(STAYS)) {
            return new Route.UnderLocks(true);
        }
        Key key = keys.get(queueKeyIndex);
        boolean isBlind = traits.contains(Trait.BLIND);
        if (haveOneLock(keys, places) ? isBlind : !haveSoleLeader(keys, places)) {
            if (traits.contains(QUEUED)) {
                return new Route.UnderLocks(true);
            }
            if (isBlind || (!traits.contains(CONTENDED) && places.isReplicaOf(key))) {
                return new Route.AtOwner(Places.SELF, queueKeyIndex, key.slot(), true);
            }
        }
        long leader = places.leader(key);
        return leader == Places.NOBODY ? Route.NO_LEADER : new Route.AtOwner(leader, queueKeyIndex, key.slot(), true);
    }

    private static Route routeUnled(List<Key> keys, Set<Trait> traits, Places places) {
        boolean isQueued = traits.contains(QUEUED);
        if (traits.contains(NEEDS_PARTS) || (traits.contains(CLEARS) && traits.contains(TRANSACTION) && !isQueued)) {
            return Route.IN_PARTS;
        }
        int siblings = firstWithSiblings(keys, places);
        boolean needsLock = !traits.contains(KEYWISE)
                || traits.contains(NEEDS_REPLICA)
                || traits.contains(NEEDS_LOCKS)
                || siblings != NONE;
        if (keys.isEmpty() || !needsLock) {
            return Route.QUORUM_READ;
        }
        boolean borrows = traits.contains(UNDECLARED_KEYS) || (traits.contains(SCRIPT) && !haveOneSlot(keys));
        int leading = borrows ? 0 : leadingKey(keys, traits, siblings);
        if (leading == NONE) {
            return Route.IN_PARTS;
        }
        Key key = keys.get(leading);
        boolean needsReplica = traits.contains(NEEDS_REPLICA);
        if (!isQueued) {
            return new Route.AtOwner(places.primary(key, needsReplica), leading, key.slot(), false);
        }
        return switch (places.admission(key, needsReplica)) {
            case RUN ->
                borrows ? new Route.UnderLocks(false) : new Route.AtOwner(Places.SELF, leading, key.slot(), false);
            case BORROW -> new Route.UnderLocks(false);
            case HAND_BACK -> Route.NO_LEADER;
        };
    }

    /** The key whose lock is enough for the job; {@link #NONE} if it needs several. */
    private static int leadingKey(List<Key> keys, Set<Trait> traits, int siblings) {
        if (traits.contains(LAST_KEY)) {
            return keys.size() - 1;
        }
        // RENAME overwrites its second key unseen, unless that key keeps siblings.
        if (traits.contains(FIRST_KEY) && (traits.contains(KEYWISE) || siblings == NONE)) {
            return 0;
        }
        return haveOneSlot(keys) ? Math.max(0, siblings) : NONE;
    }

    private static int firstWithSiblings(List<Key> keys, Places places) {
        for (int i = 0; i < keys.size(); i++) {
            if (places.keepsSiblings(keys.get(i))) {
                return i;
            }
        }
        return NONE;
    }

    private static boolean haveOneLock(List<Key> keys, Places places) {
        for (int i = 1; i < keys.size(); i++) {
            if (!places.shareLock(keys.getFirst(), keys.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean haveSoleLeader(List<Key> keys, Places places) {
        for (int i = 1; i < keys.size(); i++) {
            if (!places.shareSoleLeader(keys.getFirst(), keys.get(i))) {
                return false;
            }
        }
        return true;
    }

    public static boolean haveOneSlot(List<Key> keys) {
        for (int i = 1; i < keys.size(); i++) {
            if (keys.get(i).slot() != keys.getFirst().slot()) {
                return false;
            }
        }
        return !keys.isEmpty();
    }
}
