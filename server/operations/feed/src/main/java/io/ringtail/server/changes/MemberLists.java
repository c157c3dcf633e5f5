package io.ringtail.server.changes;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the change lists of all members, in rounds, and tells when a change may have been missed. Confined to the
 * first event loop.
 *
 * <p>Every write reaches a majority of its key's replicas, sooner or later, and each of them lists it. So a few lists
 * may have a <i>gap</i>, such as one of three: a position that is broken, or a member that has gone with the end of
 * its list. A gap is forgiven when all other lists have been read to their ends. A member that is merely down has no
 * gap, and delays nothing.
 */
final class MemberLists {

    /** A round goes on without the members that answer later. Their pages join a later round. */
    private static final int PATIENCE_MILLIS = 25;

    /** So long the first round waits for members that are not known to be down. */
    private static final long START_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** In fewer epochs, no member can join, take writes and leave again. */
    private static final int EPOCHS_OF_A_VISIT = 4;

    /** @param readSinceRound a key that has been read in this round or later has none of these changes left to show */
    record Names(List<ChangedName> names, long readSinceRound) {}

    /**
     * @param isLost whether changes may have been missed. The lists then go on at their ends
     * @param cleared the databases that have been cleared since the last round
     * @param isBehind whether a list has more
     */
    record Round(long number, List<Names> pages, boolean isLost, List<Integer> cleared, boolean isBehind) {}

    private final ClusterNode node;
    private final NameMessages messages;
    private final Loop loop;
    private final WantedKeys wanted;
    private final long madeNanos;
    private final SortedMap<Long, MemberList> lists = new TreeMap<>();
    private final SortedSet<Long> gaps = new TreeSet<>();
    private final SortedMap<Integer, Long> floors = new TreeMap<>();

    private boolean hasBegun;
    private long epoch;
    private int gapsMax = Integer.MAX_VALUE;
    private int gapsMaxOfRing;

    /** When the last gap was found, or the ring came to tolerate more of them. */
    private long doubtNanos;

    private long rounds;
    private @Nullable CompletableFuture<Round> awaited;

    /** @param from null to begin at the present ends of the lists */
    MemberLists(NameMessages messages, WantedKeys wanted, @Nullable ReaderPosition from) {
        this.messages = messages;
        this.wanted = wanted;
        node = messages.links.node();
        loop = messages.links.loop();
        madeNanos = loop.nanoTime() - 1;
        doubtNanos = madeNanos;
        epoch = node.ring().epoch();
        if (from != null) {
            from.lists().forEach((id, position) -> lists.put(id, new MemberList(id, position, madeNanos)));
            gaps.addAll(from.gaps());
            floors.putAll(from.floors());
            epoch = from.epoch();
            gapsMax = from.gapsMax();
            hasBegun = true;
        }
    }

    /** Whether enough lists have a position. Until then rounds have no names. */
    boolean hasBegun() {
        return hasBegun;
    }

    ReaderPosition position(SortedMap<Integer, Long> scans) {
        SortedMap<Long, ChangePosition> positions = new TreeMap<>();
        lists.forEach((id, list) -> positions.put(id, list.reader.position()));
        return new ReaderPosition(
                epoch, gapsMax, positions, new TreeSet<>(gaps), new TreeMap<>(floors), new TreeMap<>(scans));
    }

    /** The rounds until now have named all writes that were acknowledged before this time. */
    long coveredNanos() {
        return lists.values().stream()
                .filter(list -> !gaps.contains(list.memberId))
                .map(list -> list.readThroughNanos - madeNanos)
                .sorted()
                .skip(Math.max(0, gapsMax - gaps.size()))
                .findFirst()
                .map(nanos -> madeNanos + nanos)
                .orElse(madeNanos);
    }

    /** One at a time. */
    CompletableFuture<Round> next() {
        CompletableFuture<Round> round = new CompletableFuture<>();
        awaited = round;
        addMembers(node.ring().topology());
        for (MemberList list : lists.values()) {
            boolean needsPage = hasBegun || list.reader.position().equals(NameMessages.BEGINNING);
            if (needsPage && !list.isAsked && list.page == null && isReached(list.memberId)) {
                ask(list);
            }
        }
        loop.schedule(() -> end(round), lists.values().stream().anyMatch(list -> list.isAsked) ? PATIENCE_MILLIS : 0);
        return round;
    }

    private boolean isReached(long memberId) {
        return memberId == node.selfId() || messages.links.reaches(memberId);
    }

    private void addMembers(Topology topology) {
        for (Member member : topology.members()) {
            lists.computeIfAbsent(member.id(), id -> new MemberList(id, NameMessages.BEGINNING, madeNanos));
        }
    }

    private void ask(MemberList list) {
        list.isAsked = true;
        list.askedNanos = loop.nanoTime();
        messages.ask(list.memberId, wanted, hasBegun ? list.reader.position() : ChangePosition.NONE, page -> {
            list.isAsked = false;
            // A member with a newer catalog may have stopped listing the wanted keys.
            list.page = page != null
                            && page.header().watchVersion()
                                    <= node.catalog().current().version()
                    ? page
                    : null;
            if (awaited != null && lists.values().stream().noneMatch(each -> each.isAsked)) {
                end(awaited);
            }
        });
    }

    private void end(CompletableFuture<Round> round) {
        if (round == awaited) {
            awaited = null;
            round.complete(take());
        }
    }

    private Round take() {
        long number = ++rounds;
        Ring ring = node.ring();
        boolean mayHaveMissedMember = follow(ring);
        List<Names> pages = new ArrayList<>();
        Map<MemberList, ChangePosition> ends = new LinkedHashMap<>();
        for (MemberList list : lists.values()) {
            if (list.page instanceof NamePage page) {
                if (page.header().isBroken()) {
                    noteGap(list.memberId);
                }
                pages.add(new Names(page.names(), list.pass(page, number)));
                ends.put(list, page.header().end());
            }
        }
        List<Integer> cleared = raiseFloors(ring.topology());
        if (!hasBegun) {
            hasBegun = mayBegin();
            forgive();
            return new Round(number, List.of(), false, List.of(), false);
        }
        boolean isLost = gaps.size() > gapsMax || mayHaveMissedMember;
        if (isLost) {
            ends.forEach((list, end) -> list.reader.skipTo(end));
        }
        if (isLost || lists.values().stream().allMatch(this::makesUpForGaps)) {
            forgive();
        }
        boolean isBehind = ends.entrySet().stream()
                .anyMatch(each -> each.getKey().reader.position().isBefore(each.getValue()));
        return new Round(number, isLost ? List.of() : pages, isLost, cleared, isBehind);
    }

    /**
     * Takes up the members of a ring. Returns whether a member may have come and gone, and that is one gap too many.
     */
    private boolean follow(Ring ring) {
        Topology topology = ring.topology();
        for (long memberId : List.copyOf(lists.keySet())) {
            if (topology.indexOf(memberId) < 0) {
                lists.remove(memberId);
                noteGap(memberId);
            }
        }
        addMembers(topology);
        int tolerated = gapsToleratedBy(ring);
        doubtNanos = tolerated > gapsMaxOfRing ? loop.nanoTime() : doubtNanos;
        gapsMaxOfRing = tolerated;
        gapsMax = Math.min(gapsMax, tolerated);
        boolean hasSkippedEpochs = ring.epoch() - epoch >= EPOCHS_OF_A_VISIT;
        epoch = ring.epoch();
        return hasSkippedEpochs && gapsMax == 0;
    }

    /** Fewer than any majority of the replicas of a wanted key. */
    private int gapsToleratedBy(Ring ring) {
        byte[] prefix = IndexEntry.bytes(wanted.prefix());
        Keyspace outer = ring.keyspace(prefix, 0, prefix.length);
        int replicas = Keyspace.MAX_REPLICATION_FACTOR;
        for (Keyspace keyspace : ring.topology().keyspaces()) {
            String inner = IndexEntry.text(keyspace.prefix().getBytes(StandardCharsets.UTF_8));
            if (keyspace.equals(outer) || inner.startsWith(wanted.prefix())) {
                replicas = Math.min(replicas, ring.replicasOf(keyspace, 0).countBefore());
            }
        }
        // After a loss, a single survivor may have listed a write.
        return ring.topology().transition().lostIds().isEmpty() ? replicas / 2 : 0;
    }

    private void noteGap(long memberId) {
        gaps.add(memberId);
        doubtNanos = loop.nanoTime();
    }

    private boolean makesUpForGaps(MemberList list) {
        return gaps.contains(list.memberId) || list.readThroughNanos - doubtNanos > 0;
    }

    private void forgive() {
        gaps.clear();
        gapsMax = gapsMaxOfRing;
    }

    /** Each member that gets its position later has a gap then. */
    private boolean mayBegin() {
        List<MemberList> missing = lists.values().stream()
                .filter(list -> list.reader.position().equals(NameMessages.BEGINNING))
                .toList();
        boolean waits = loop.nanoTime() - madeNanos < START_PATIENCE_NANOS
                && missing.stream().anyMatch(list -> !node.liveness().isDown(list.memberId));
        return !waits && 2 * missing.size() < lists.size();
    }

    /** A clearing counts when every quorum knows of it. A scan before that could find the old keys again. */
    private List<Integer> raiseFloors(Topology topology) {
        SortedSet<Integer> doubted = new TreeSet<>();
        for (MemberList list : lists.values()) {
            list.floors.forEach((database, floor) -> {
                if (Long.compareUnsigned(floor, floors.getOrDefault(database, 0L)) > 0) {
                    doubted.add(database);
                }
            });
        }
        List<Integer> cleared = new ArrayList<>();
        for (int database : doubted) {
            long known = lists.values().stream()
                    .filter(list -> Placement.ownsAny(topology, list.memberId))
                    .map(list -> list.floors.getOrDefault(database, 0L))
                    .sorted(Long::compareUnsigned)
                    .skip(gapsMaxOfRing)
                    .findFirst()
                    .orElse(0L);
            if (Long.compareUnsigned(known, floors.getOrDefault(database, 0L)) > 0) {
                floors.put(database, known);
                cleared.add(database);
            }
        }
        return cleared;
    }
}
