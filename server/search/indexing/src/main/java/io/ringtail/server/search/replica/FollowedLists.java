package io.ringtail.server.search.replica;

import io.ringtail.cluster.antientropy.ChangePull;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.replica.SearchQuorum.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the change lists of the other replicas, so that this node can answer a search alone. Confined to one event
 * loop.
 *
 * <p>A leader could not answer, because it may lack acknowledged writes. Two replicas could not, because their counts
 * and groups cannot be merged. So one replica makes sure that it has all that a read quorum has: it reads their lists
 * to the end, and fetches what it lacks. It asks all replicas and goes on with the first quorum, so a dead one delays
 * nothing. Searches that wait together share their messages.
 *
 * <p>The lists are also read once a second, so that the positions are recent when a replica dies.
 */
public final class FollowedLists {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedLists.class);
    private static final int RETRY_MILLIS = 10;
    private static final long PULL_NANOS = 1_000_000_000L;
    private static final long SAVE_NANOS = 5_000_000_000L;

    /** A repair has no limit on its rate, and on a full disk it fails again and again. */
    private static final int PROOF_PAUSE_MILLIS = 250;

    /** After so long another replica may do better. */
    private static final long WAIT_NANOS_MAX = 1_000_000_000L;

    /**
     * What a search needs of this node.
     *
     * @param level null is that of the keyspaces
     * @param needsProof false if it accepts that keys from before the index may be missing
     */
    public record Need(
            long indexId,
            IndexPlacement placement,
            BitSet partitions,
            @Nullable ConsistencyLevel level,
            boolean needsProof) {}

    /** The worst verdict, and the partitions whose verdict is not {@link Verdict#MET}. */
    public record Standing(Verdict verdict, BitSet lacking) {}

    private static final class Waiter {
        final Need need;
        final long ticket;
        final long sinceNanos;
        final Consumer<Standing> told;

        /** Whether the entries are stored that this node had accepted when the search began. */
        boolean isSettledHere;

        Waiter(Need need, long ticket, long sinceNanos, Consumer<Standing> told) {
            this.need = need;
            this.ticket = ticket;
            this.sinceNanos = sinceNanos;
            this.told = told;
        }
    }

    private enum FileState {
        UNREAD,
        READING,
        IDLE,
        WRITING
    }

    private final ClusterNode node;
    private final DataLoop links;
    private final Loop loop;
    private final Indexes indexes;
    private final PartitionProofs proofs;
    private final PositionsFile file;
    private final Map<Long, FollowedList> lists = new TreeMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private long tickets;
    private @Nullable Ring ring;
    private long catalogVersion;
    private long pulledNanos;
    private long savedNanos;
    private byte[] saved = {};
    private FileState fileState = FileState.UNREAD;

    public FollowedLists(DataLoop links, Indexes indexes, Placements placements, SmallFile positions) {
        this.links = links;
        this.indexes = indexes;
        node = links.node();
        loop = links.loop();
        proofs = new PartitionProofs(node, indexes, placements);
        file = new PositionsFile(node.store(), positions);
    }

    /** Tells, maybe from within this call, when this node has caught up for a search, or why it cannot now. */
    public void catchUp(Need need, Consumer<Standing> told) {
        if (node.options().flaws().contains(Flaw.SEARCH_WITHOUT_CATCHING_UP)) {
            told.accept(new Standing(Verdict.MET, new BitSet()));
            return;
        }
        Waiter waiter = new Waiter(need, ++tickets, loop.nanoTime(), told);
        waiters.add(waiter);
        links.changes().awaitEntries(areStored -> {
            waiter.isSettledHere = areStored;
            proceed();
        });
        if (!waiter.isSettledHere) {
            // The other replicas are asked meanwhile.
            proceed();
        }
    }

    /** Its owner calls this a few times a second while there are indexes, and after each change of the topology. */
    public void tick() {
        proceed();
        long nowNanos = loop.nanoTime();
        if (nowNanos - pulledNanos >= PULL_NANOS) {
            pulledNanos = nowNanos;
            lists.values().forEach(this::pull);
        }
        if (fileState == FileState.IDLE && nowNanos - savedNanos >= SAVE_NANOS) {
            savedNanos = nowNanos;
            save();
        }
    }

    private void proceed() {
        Ring now = follow();
        for (Waiter waiter : List.copyOf(waiters)) {
            Standing standing = standing(waiter.need, waiter.ticket, waiter.isSettledHere);
            boolean isOver =
                    waiter.need.placement.ring() != now || loop.nanoTime() - waiter.sinceNanos > WAIT_NANOS_MAX;
            if ((standing.verdict != Verdict.AWAITED || isOver) && waiters.remove(waiter)) {
                waiter.told.accept(standing);
            }
        }
        for (FollowedList list : lists.values()) {
            boolean needsWatch = !list.isWhollyProven
                    && !list.isProving
                    && links.reaches(list.memberId)
                    && !proofs.advance(
                            now, list, isProof -> loop.schedule(() -> proved(list), isProof ? 0 : PROOF_PAUSE_MILLIS));
            if (needsWatch || (!waiters.isEmpty() && waiters.getLast().ticket > list.answeredTicket)) {
                pull(list);
            }
        }
    }

    private void proved(FollowedList list) {
        list.isProving = false;
        proceed();
    }

    /** Takes up a new ring or catalog. */
    private Ring follow() {
        Ring now = node.ring();
        if (fileState == FileState.UNREAD && !node.isAlone()) {
            load(now);
        }
        if (fileState.compareTo(FileState.IDLE) >= 0 && (now != ring || catalogVersion != indexes.version())) {
            ring = now;
            catalogVersion = indexes.version();
            lists.keySet().removeIf(memberId -> now.topology().indexOf(memberId) < 0);
            for (Member member : now.topology().members()) {
                if (member.id() != node.selfId()) {
                    lists.computeIfAbsent(member.id(), FollowedList::new);
                }
            }
            proofs.retain(now, lists.values());
        }
        return now;
    }

    private Standing standing(Need need, long ticket, boolean isSettledHere) {
        Ring of = need.placement.ring();
        int datacenter = of.datacenterOf(node.selfId());
        Verdict worst = Verdict.MET;
        BitSet lacking = new BitSet();
        for (IndexPlacement.ReplicaGroup group : need.placement.groups()) {
            BitSet asked = (BitSet) group.partitions().clone();
            asked.and(need.partitions);
            if (asked.isEmpty()) {
                continue;
            }
            List<SearchQuorum.Witness> witnesses = witnesses(need, group.replicas(), asked, ticket, isSettledHere);
            for (Keyspace keyspace : need.placement.keyspaces()) {
                ConsistencyLevel level = need.level == null ? keyspace.readLevel() : need.level;
                Verdict verdict = SearchQuorum.of(of, group.replicas(), keyspace, level, datacenter, witnesses);
                if (verdict != Verdict.MET) {
                    worst = worst.and(verdict);
                    lacking.or(asked);
                }
            }
        }
        return new Standing(worst, lacking);
    }

    private List<SearchQuorum.Witness> witnesses(
            Need need, ReplicaSet replicas, BitSet asked, long ticket, boolean isSettledHere) {
        Ring of = need.placement.ring();
        List<SearchQuorum.Witness> witnesses = new ArrayList<>(replicas.count());
        for (int i = 0; i < replicas.count(); i++) {
            int member = replicas.preference()[i];
            long memberId = of.topology().members().get(member).id();
            int datacenter = of.datacenters().of(member);
            boolean isNew = i >= replicas.countBefore();
            if (memberId == node.selfId()) {
                boolean hasAmnesia = !node.amnesia().isNone() && asked.stream().anyMatch(node.amnesia()::covers);
                witnesses.add(new SearchQuorum.Witness(datacenter, isSettledHere, true, isNew, hasAmnesia));
            } else if (links.reaches(memberId)) {
                FollowedList list =
                        Objects.requireNonNullElseGet(lists.get(memberId), () -> new FollowedList(memberId));
                BitSet unproven = (BitSet) asked.clone();
                unproven.andNot(list.provenOf(need.indexId));
                // A replica with a newer catalog may have stopped listing the prefixes of this index.
                boolean hasAnswered = list.answeredTicket >= ticket && list.watchVersion <= catalogVersion;
                boolean isProven = !need.needsProof || unproven.isEmpty();
                witnesses.add(new SearchQuorum.Witness(datacenter, hasAnswered, isProven, isNew, list.hasAmnesia));
            }
        }
        return witnesses;
    }

    private void pull(FollowedList list) {
        if (list.isPulling
                || !links.reaches(list.memberId)
                || links.calls().version(list.memberId) < ProtocolVersion.SEARCH) {
            return;
        }
        list.isPulling = true;
        long ticket = tickets;
        node.antiEntropy().pullChanges(list.memberId, list.position, () -> !waiters.isEmpty(), outcome -> {
            list.position = outcome.position();
            if (outcome instanceof ChangePull.Reached reached) {
                list.reached(reached, ticket);
            }
            // A replica that fails, or lacks the catalog, is not asked again at once.
            if (outcome instanceof ChangePull.Reached && list.watchVersion >= catalogVersion) {
                pulled(list);
            } else {
                proceed();
                loop.schedule(() -> pulled(list), RETRY_MILLIS);
            }
        });
    }

    private void pulled(FollowedList list) {
        list.isPulling = false;
        proceed();
    }

    private void load(Ring of) {
        boolean isTaken = loop.offload(() -> tryLoad(of), loaded -> {
            if (node.ring() == of) {
                loaded.forEach(list -> lists.put(list.memberId, list));
            }
            fileState = FileState.IDLE;
            proceed();
        });
        fileState = isTaken ? FileState.READING : FileState.UNREAD;
    }

    private List<FollowedList> tryLoad(Ring of) {
        try {
            return file.load(of.topology());
        } catch (IOException e) {
            LOG.warn("searches wait for a repair, because a file of positions cannot be read: {}", e.getMessage());
            return List.of();
        }
    }

    private void save() {
        byte[] encoded = PositionsFile.encode(follow().topology(), lists.values());
        if (!Arrays.equals(encoded, saved)
                && loop.offload(() -> trySave(encoded), isSaved -> {
                    saved = isSaved ? encoded : saved;
                    fileState = FileState.IDLE;
                })) {
            fileState = FileState.WRITING;
        }
    }

    private boolean trySave(byte[] encoded) {
        try {
            file.save(encoded);
            return true;
        } catch (IOException e) {
            // The older positions still hold. The store has told of its disk.
            LOG.debug("the positions in other replicas' change lists are not saved: {}", e.getMessage());
            return false;
        }
    }
}
