package io.ringtail.server.backup;

import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.StoreBackups.Item;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.command.backup.NodeCopy;
import io.ringtail.server.remote.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes backups, and extends the newest one by what the logs have gained. Confined to one thread.
 *
 * <p>All nodes pin their tables first. The latest of their clocks afterwards is the backup's moment, so no table has a
 * later record. Then the logs are listed, so they have all records up to the moment, and some later ones.
 */
public final class BackupRun {
    /** For writes of the moment that are on their way between nodes. */
    private static final long SETTLE_NANOS = 250_000_000;

    private static final long PERIOD_NANOS = 750_000_000;
    private static final long RENEW_NANOS = 10_000_000_000L;
    private static final long RETELL_NANOS = 60_000_000_000L;

    /** A description that is larger could not be read back. */
    private static final int DESCRIPTION_BYTES_MAX = 60 << 20;

    private final BackupNetwork network;
    private final BackupPlace place;
    private final BackupPlace.Writer writer;
    private final List<Endpoint> given;
    private final Choices choices;
    private final Consumer<String> out;
    private List<Endpoint> found = List.of();
    private @Nullable Backup newest;

    /** Whether another writer may have changed the place since {@code newest} was read. */
    private boolean isOutdated;

    private long renewedNanos;
    private String toldOfAge = "";

    /**
     * What the operator has asked for.
     *
     * @param onlyFirst whether the other members are left out
     * @param links whether files are hard-linked where that is possible
     */
    public record Choices(boolean onlyFirst, boolean links, Retention retention) {}

    /** The caller closes the place and its writer. */
    public BackupRun(
            BackupPlace place, BackupPlace.Writer writer, List<Endpoint> given, Choices choices, Consumer<String> out)
            throws IOException {
        this(new SocketNetwork(), place, writer, given, choices, out);
    }

    public BackupRun(
            BackupNetwork network,
            BackupPlace place,
            BackupPlace.Writer writer,
            List<Endpoint> given,
            Choices choices,
            Consumer<String> out)
            throws IOException {
        this.network = network;
        this.renewedNanos = network.nanoTime();
        this.place = place;
        this.writer = writer;
        this.given = given;
        this.choices = choices;
        this.out = out;
        readNewest();
    }

    private void readNewest() throws IOException {
        List<Backup> all = place.catalog().readable();
        newest = all.isEmpty() ? null : all.getLast();
    }

    private SourceCluster connect() throws IOException {
        SourceCluster cluster = new SourceCluster(
                network, Stream.concat(found.stream(), given.stream()).distinct().toList(), choices.onlyFirst);
        try {
            if (newest != null && newest.topology().clusterId() != cluster.topology.clusterId()) {
                throw new IOException(place + " has backups of another cluster: use a new place");
            }
            if (!choices.onlyFirst && !cluster.isWhole()) {
                throw new IOException(
                        "too few nodes answer for a whole backup: " + String.join("; ", cluster.failures));
            }
        } catch (IOException e) {
            cluster.close();
            throw e;
        }
        found = cluster.endpoints;
        return cluster;
    }

    /** Takes a new backup. */
    public void take() throws IOException {
        try (SourceCluster cluster = connect()) {
            cluster.failures.forEach(failure -> out.accept("without a node whose writes others have: " + failure));
            OptionalLong earlierPin = writer.begin();
            // A follower may have gone on until now.
            readNewest();
            List<NodeCopy> tables = new ArrayList<>();
            for (SourceNode node : cluster.nodes.values()) {
                if (earlierPin.isPresent()) {
                    node.end(earlierPin.getAsLong());
                }
                tables.add(node.begin(writer.pin()));
            }
            Backup.State state = moment(cluster);
            if (state.topology().epoch() != cluster.topology.epoch()) {
                throw new IOException("the cluster has changed while the backup began: try again");
            }
            if (newest != null && !extend(cluster, newest, state, 0)) {
                out.accept("the time since " + Instant.ofEpochMilli(newest.throughMillis()) + " cannot be restored:"
                        + " members have changed, or the logs have outgrown log-archive-bytes-max");
            }
            List<NodeCopy> copies = withLogs(cluster, tables, state.millis());
            for (NodeCopy copy : copies) {
                for (BackupFile table : copy.tableFiles()) {
                    fetch(cluster, table, choices.links);
                }
            }
            Backup backup = new Backup(state.millis(), choices.onlyFirst, List.of(state), copies);
            writer.requireReadable(backup.files());
            if (copies.size() < tables.size() || !save(backup)) {
                throw new IOException("a node has lost a part of its log while the backup ran");
            }
            newest = backup;
            tellNodes(cluster, backup);
            prune(backup);
            out.accept("backed up " + backup + "; " + bytes(cluster));
        }
    }

    /** Returns false, and saves nothing, if the description has grown too large. */
    private boolean save(Backup backup) throws IOException {
        byte[] description = backup.encode();
        if (description.length > DESCRIPTION_BYTES_MAX) {
            return false;
        }
        writer.save(backup.name(), description);
        return true;
    }

    /**
     * Lets the nodes show the age of a backup that is complete at its place. The backup is sound whether or not they
     * take note, so a failure is only told. A backup that may lack acknowledged writes does not count.
     */
    private void tellNodes(SourceCluster cluster, Backup saved) {
        if (saved.isPartial() && !SourceCluster.haveAllWrites(ids(saved.nodes()), saved.topology())) {
            return;
        }
        String trouble = "";
        for (SourceNode node : cluster.nodes.values()) {
            try {
                node.tellSaved(saved.throughMillis());
            } catch (IOException e) {
                trouble = "a node has not noted the age of the backup: " + e.getMessage();
            }
        }
        if (!trouble.isEmpty() && toldOfAge.isEmpty()) {
            out.accept(trouble);
        }
        toldOfAge = trouble;
    }

    /** The backup just saved always stays, also if a clock that was ahead has made others look newer. */
    private void prune(Backup saved) throws IOException {
        Catalog listed = place.catalog();
        List<Backup> readable = new ArrayList<>(listed.readable());
        readable.removeIf(backup -> backup.fromMillis() == saved.fromMillis());
        readable.add(saved);
        Catalog catalog = new Catalog(readable, listed.archivedMillis());
        Set<Long> expired = new HashSet<>(choices.retention.expired(catalog.spans(), saved.throughMillis()));
        expired.remove(saved.fromMillis());
        new Pruning(place, out).delete(writer, catalog, expired);
    }

    /** Takes the first backup of a follower. If another writer cuts in, {@link #follow} makes up for it. */
    public void takeBeforeFollowing() throws IOException {
        try {
            take();
        } catch (DisplacedException e) {
            out.accept(e.getMessage() + "; this one goes on afterwards");
        } finally {
            writer.pause();
        }
    }

    /**
     * Extends the newest backup about once a second. Failures are told and outlasted, but for one at the end, and for
     * another follower that takes over.
     */
    public void follow(Duration betweenBackups, BooleanSupplier isStopped) throws IOException {
        String trouble = "";
        long toldNanos = network.nanoTime();
        while (!isStopped.getAsBoolean()) {
            network.pause(PERIOD_NANOS);
            String now = "";
            try {
                round(betweenBackups, writer.idleMillis());
            } catch (FencedException e) {
                throw e;
            } catch (IOException e) {
                now = "the backup is falling behind: " + e.getMessage();
            }
            // The words of one outage differ from round to round, because they name objects.
            boolean isDue = now.isEmpty() || trouble.isEmpty() || network.nanoTime() - toldNanos > RETELL_NANOS;
            if (isDue && !now.equals(trouble)) {
                trouble = now;
                toldNanos = network.nanoTime();
                out.accept(trouble.isEmpty() ? "the backup has caught up" : trouble);
            }
        }
        round(betweenBackups, 0);
        out.accept("backed up " + newest);
    }

    private void round(Duration betweenBackups, long idleMillis) throws IOException {
        try {
            boolean wasOutdated = isOutdated;
            // A failure may hide that the place has been regained.
            isOutdated = true;
            BackupPlace.Access access = writer.resume();
            if (access == BackupPlace.Access.BUSY) {
                throw new IOException("another ringtail backup is writing to " + place + "; this one waits for it");
            }
            if (wasOutdated || access == BackupPlace.Access.REGAINED) {
                var _ = writer.begin();
                readNewest();
            }
            isOutdated = false;
            if (newest == null || !advance(newest, betweenBackups, idleMillis)) {
                take();
            }
        } finally {
            writer.pause();
        }
    }

    /** Returns false if it is time for a new backup. */
    private boolean advance(Backup backup, Duration betweenBackups, long idleMillis) throws IOException {
        try (SourceCluster cluster = connect()) {
            return backup.throughMillis() - backup.fromMillis() < betweenBackups.toMillis()
                    && ids(backup.nodes()).containsAll(cluster.nodes.keySet())
                    && extend(cluster, backup, moment(cluster), idleMillis);
        }
    }

    /** The state of the node with the latest epoch, at the time of the latest clock. */
    private Backup.State moment(SourceCluster cluster) throws IOException {
        List<Backup.State> states = new ArrayList<>();
        for (SourceNode node : cluster.nodes.values()) {
            states.add(node.state());
        }
        network.pause(cluster.topology.members().size() > 1 ? SETTLE_NANOS : 0);
        return Collections.max(states, Comparator.comparingLong(state -> state.topology().revision()))
                .at(states.stream().mapToLong(Backup.State::millis).max().orElseThrow());
    }

    /**
     * Returns false if too few of the backup's nodes have their logs since then.
     *
     * @param idleMillis the description stays as it is if it would gain less time than this, and nothing else
     */
    private boolean extend(SourceCluster cluster, Backup backup, Backup.State state, long idleMillis)
            throws IOException {
        if (!canReach(cluster, backup, state.topology())) {
            return false;
        }
        long throughMillis = Math.max(backup.throughMillis(), state.millis());
        List<NodeCopy> copies = withLogs(cluster, backup.nodes(), throughMillis);
        Set<Long> extended = ids(copies);
        boolean isWhole = backup.isPartial()
                ? !extended.isEmpty()
                : SourceCluster.haveAllWrites(extended, backup.topology())
                        && SourceCluster.haveAllWrites(extended, state.topology());
        backup.nodes().stream().filter(copy -> !extended.contains(copy.nodeId())).forEach(copies::add);
        List<Backup.State> states = new ArrayList<>(backup.states());
        if (!state.isLike(states.getLast())) {
            states.add(state);
        }
        Backup longer = new Backup(throughMillis, backup.isPartial(), states, copies);
        boolean isIdle = states.size() == backup.states().size() && backup.nodes().containsAll(copies);
        if (isWhole && isIdle && throughMillis - backup.throughMillis() < idleMillis) {
            return true;
        }
        if (!isWhole || !save(longer)) {
            return false;
        }
        newest = longer;
        tellNodes(cluster, longer);
        return true;
    }

    /**
     * Whether a backup can go on across the changes of the members since its start. It cannot if a single node has
     * become a cluster or the reverse, because a restore cuts their logs by different rules.
     */
    private static boolean canReach(SourceCluster cluster, Backup backup, Topology now) throws IOException {
        List<Member> before = backup.topology().members();
        long stayed = before.stream().filter(member -> now.indexOf(member.id()) >= 0).count();
        return (before.size() == 1 ? now.members().size() == 1 : stayed > 1)
                && !cluster.hasHadTurnoverSince(backup.topology());
    }

    /** Those of the copies whose logs could be brought up to date. */
    private List<NodeCopy> withLogs(SourceCluster cluster, List<NodeCopy> copies, long millis) throws IOException {
        List<NodeCopy> longer = cluster.withLogs(copies, millis);
        List<BackupFile> grown = new ArrayList<>();
        for (NodeCopy copy : copies) {
            // The segments before the last known one are in the place, and the node may have deleted them.
            longer.stream()
                    .filter(next -> next.nodeId() == copy.nodeId())
                    .flatMap(next -> next.segmentFiles().stream().skip(Math.max(0, copy.segments().size() - 1)))
                    .forEach(grown::add);
        }
        for (int i = 0; i < grown.size(); i++) {
            boolean isSealed = i + 1 < grown.size() && grown.get(i + 1).nodeId() == grown.get(i).nodeId();
            fetch(cluster, grown.get(i), choices.links && isSealed);
        }
        return longer;
    }

    private void fetch(SourceCluster cluster, BackupFile file, boolean mayLink) throws IOException {
        maybeRenew(cluster, file);
        SourceNode node = Objects.requireNonNull(cluster.nodes.get(file.nodeId()));
        long savedBytes = savedBytes(file.nodeId(), file.item());
        writer.store(new SourceFile(file, node, savedBytes, mayLink, () -> maybeRenew(cluster, file)));
    }

    /** Also within a file, because a slow place may need longer for one table than nodes keep it. */
    private void maybeRenew(SourceCluster cluster, BackupFile file) throws IOException {
        if (network.nanoTime() - renewedNanos > RENEW_NANOS) {
            renewedNanos = network.nanoTime();
            for (SourceNode node : cluster.nodes.values()) {
                node.renew();
            }
            if (file.isTable()) {
                out.accept(bytes(cluster) + " so far");
            }
        }
    }

    /** How much of a segment the newest backup has. */
    private long savedBytes(long nodeId, Item segment) {
        for (NodeCopy saved : newest == null ? List.<NodeCopy>of() : newest.nodes()) {
            int index = Collections.binarySearch(saved.segments(), segment, Comparator.comparingLong(Item::id));
            if (saved.nodeId() == nodeId && index >= 0 && saved.segments().get(index).mark() == segment.mark()) {
                return saved.segments().get(index).size();
            }
        }
        return 0;
    }

    private static Set<Long> ids(List<NodeCopy> copies) {
        return copies.stream().map(NodeCopy::nodeId).collect(Collectors.toSet());
    }

    private static String bytes(SourceCluster cluster) {
        return String.format(Locale.ROOT, "%,d bytes copied, %,d linked",
                cluster.nodes.values().stream().mapToLong(node -> node.copiedBytes).sum(),
                cluster.nodes.values().stream().mapToLong(node -> node.linkedBytes).sum());
    }
}
