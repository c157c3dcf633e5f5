package io.ringtail.cluster.stamp;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.ring.AlikeKeyspaces;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SlotStamp}s of one ring. Strict keyspaces that are replicated alike share a stamp for each slot; other
 * keys have none. A stamp's <i>position</i> is its slot, plus 16,384 for each earlier group of keyspaces. Nodes of one
 * epoch agree on it. Immutable.
 */
public final class StampLayout {

    private static final SlotStamp[] NO_STAMPS = {};

    public final Ring ring;

    private final int selfIndex;
    private final List<List<Keyspace>> groups;
    private final IdentityHashMap<Keyspace, Integer> firstPositions = new IdentityHashMap<>();
    private final SlotStamp[] stamps;
    private final boolean hasOneKeyspace;
    private final int slotsEach;

    /** By group and partition. Each stored write asks, and the ring's own tables would cost it several cache misses. */
    private final BitSet replicated = new BitSet();

    /** Has no stamps. */
    public StampLayout(Ring ring) {
        this(ring, -1, List.of(), NO_STAMPS);
    }

    private StampLayout(Ring ring, int selfIndex, List<List<Keyspace>> groups, SlotStamp[] stamps) {
        this.ring = ring;
        this.selfIndex = selfIndex;
        this.groups = groups;
        this.stamps = stamps;
        for (int i = 0; i < groups.size(); i++) {
            for (Keyspace keyspace : groups.get(i)) {
                firstPositions.put(keyspace, i * HashSlot.COUNT);
            }
        }
        hasOneKeyspace = ring.topology().keyspaces().size() == 1 && !groups.isEmpty();
        slotsEach = HashSlot.COUNT / ring.topology().partitions();
        for (int first = 0; selfIndex >= 0 && first < stamps.length; first += slotsEach) {
            replicated.set(first / slotsEach, replicasOf(stamps[first]).contains(selfIndex));
        }
    }

    /** The layout of the next ring. It keeps these stamps if they stand for the same keys there. */
    StampLayout followedBy(Ring next, long selfId, StampKeeper keeper) {
        List<List<Keyspace>> nextGroups = next.hasOnly(selfId)
                ? List.of()
                : AlikeKeyspaces.of(next).stream()
                        .map(AlikeKeyspaces::strict)
                        .filter(group -> !group.isEmpty())
                        .toList();
        SlotStamp[] nextStamps = stamps;
        if (!withoutHomes(nextGroups).equals(withoutHomes(groups))
                || !prefixes(next).equals(prefixes(ring))) {
            forEach(SlotStamp::lose);
            nextStamps = new SlotStamp[nextGroups.size() * HashSlot.COUNT];
            Arrays.setAll(nextStamps, position -> new SlotStamp(position, keeper));
        }
        StampLayout following = new StampLayout(next, next.topology().indexOf(selfId), nextGroups, nextStamps);
        if (nextStamps == stamps && !keeper.has(Flaw.STAMP_OUTLIVES_PARTITION)) {
            resetMoved(following);
        }
        return following;
    }

    /**
     * A stamp ends when its slot leaves this node, even if the node holds no record of the slot. The other replicas
     * count on, and a majority of returned replicas would give out their counts a second time.
     */
    private void resetMoved(StampLayout following) {
        int step = Math.min(slotsEach, following.slotsEach);
        for (int first = 0; first < stamps.length; first += step) {
            if (isOwned(stamps[first]) != following.isOwned(stamps[first])) {
                Arrays.stream(stamps, first, first + step).forEach(SlotStamp::reset);
            }
        }
    }

    /** Whether this node is a replica of a stamp's keys, and is not just being handed them. */
    boolean isOwned(SlotStamp stamp) {
        return selfIndex >= 0 && replicasOf(stamp).isBefore(selfIndex);
    }

    private ReplicaSet replicasOf(SlotStamp stamp) {
        return ring.replicas(keyspaceOf(stamp), HashSlot.firstToken(stamp.slot()));
    }

    /** Stamps outlast a move of the home, so that the next leaders can trust their stores. */
    private static List<List<Keyspace>> withoutHomes(List<List<Keyspace>> groups) {
        return groups.stream()
                .map(group ->
                        group.stream().map(each -> each.withHome(List.of())).toList())
                .toList();
    }

    private static List<String> prefixes(Ring of) {
        return of.topology().keyspaces().stream().map(Keyspace::prefix).toList();
    }

    /** How many positions there are. */
    public int size() {
        return stamps.length;
    }

    public SlotStamp at(int position) {
        return stamps[position];
    }

    public @Nullable SlotStamp of(Key key) {
        if (hasOneKeyspace) {
            return stamps[key.slot()];
        }
        return of(ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize()), key.slot());
    }

    public @Nullable SlotStamp of(Keyspace keyspace, int slot) {
        Integer first = firstPositions.get(keyspace);
        return first == null ? null : stamps[first + slot];
    }

    /** Brings the stamps of some keys closer to the processor, if the caller keeps the result. */
    public int prefetch(Key[] keys, int count) {
        int sum = 0;
        for (int i = 0; i < count && stamps.length > 0; i++) {
            sum += stamps[keys[i].slot()].prefetch();
        }
        return sum;
    }

    /** One of the keyspaces that a stamp stands for. */
    public Keyspace keyspaceOf(SlotStamp stamp) {
        return groups.get(stamp.position / HashSlot.COUNT).get(0);
    }

    /** Whether all keys have stamps. */
    public boolean coversAll() {
        return firstPositions.size() == ring.topology().keyspaces().size();
    }

    /** Whether this node is a replica of a stamp's keys, or is being handed them. */
    public boolean isReplicated(SlotStamp stamp) {
        return replicated.get(stamp.position / slotsEach);
    }

    public void forEachOf(int slot, Consumer<SlotStamp> action) {
        for (int position = slot; position < stamps.length; position += HashSlot.COUNT) {
            action.accept(stamps[position]);
        }
    }

    void forEach(Consumer<SlotStamp> action) {
        for (SlotStamp stamp : stamps) {
            action.accept(stamp);
        }
    }

    /** How many of the slots that this node replicates are not in sync. */
    public long outOfSyncCount() {
        return Arrays.stream(stamps)
                .filter(stamp -> stamp.readableCount() == SlotStamp.NOT_IN_SYNC && isReplicated(stamp))
                .mapToInt(SlotStamp::slot)
                .distinct()
                .count();
    }
}
