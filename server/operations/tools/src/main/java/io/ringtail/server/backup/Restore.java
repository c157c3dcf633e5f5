package io.ringtail.server.backup;

import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.register.RegisterState;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.DataGuard;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.data.NodeFile;
import io.ringtail.server.data.VersionFile;
import io.ringtail.server.security.WithheldSecret;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the data directories of a new cluster from a backup. It merges what all old nodes held at a moment,
 * and writes each record to its new replicas. Nodes and cluster get new ids, so they cannot meet the old ones. The
 * backup is only read. Confined to one thread.
 */
public final class Restore implements Closeable {
    private static final long MEMTABLE_BYTES_MAX = 64 << 20;
    private static final long TABLE_BYTES = 64 << 20;
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final BackupPlace from;
    private final Backup backup;
    private final long millis;
    private final Path target;
    private final RestoreTarget directories;
    private final List<Store> stores = new ArrayList<>();
    private long memtableBytes;

    /**
     * @param moment null for the latest one
     * @param target empty or missing; the remains of a restore that was stopped are deleted
     */
    public Restore(BackupPlace from, @Nullable Instant moment, Path target) throws IOException {
        this.from = from;
        this.backup = from.find(moment);
        this.millis = moment == null ? backup.throughMillis() : moment.toEpochMilli();
        this.target = target;
        this.directories = new RestoreTarget(target);
    }

    /**
     * Writes the directories, and tells how to start the nodes.
     *
     * @param places of the new nodes, whose ids do not matter; empty for a single node directly in the target
     * @param rack of that single node, which keeps it when it grows into a cluster; empty for none
     * @param replication for the keys of no other keyspace; null for what it was
     */
    public void run(List<Member> places, String rack, @Nullable Replication replication, Consumer<String> out)
            throws IOException {
        Backup.State state = backup.stateAt(millis);
        List<Member> members = new ArrayList<>(
                places.isEmpty() ? List.of(new Member(1, "127.0.0.1", 16379, 6379, 1, rack)) : places);
        long share = Runtime.getRuntime().maxMemory() / 4 / (members.size() + backup.nodes().size());
        memtableBytes = Math.clamp(share, 1 << 20, MEMTABLE_BYTES_MAX);
        Path made = directories.result();
        SortedMap<Long, Store> nodes = new TreeMap<>();
        List<Path> names = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            names.add(places.isEmpty() ? Path.of("") : Path.of("node-" + (i + 1), "data"));
            Store store = open(made.resolve(names.get(i)));
            // An older program opens the hints first, and would make them before it refuses the data.
            var _ = open(made.resolve(names.get(i)).resolve(HintStore.DIRECTORY));
            Member at = members.get(i);
            members.set(i, new Member(
                    store.nodeId(), at.host(), at.nodePort(), at.clientPort(), 1, at.rack(), at.datacenter()));
            nodes.put(store.nodeId(), store);
        }
        Topology topology = topology(state.topology(), members, replication);
        StartCommands commands = new StartCommands(topology.clusterName(), WithheldSecret.isMarked(state.users()));
        long records = fill(Ring.of(topology), List.copyOf(nodes.values()), out);
        for (int i = 0; i < members.size(); i++) {
            Path directory = made.resolve(names.get(i));
            long id = members.get(i).id();
            new TopologyFile(BackupDirectory.FILES, directory, id).save(RegisterState.after(topology));
            NodeFile.functions(BackupDirectory.FILES, directory, id).write(state.functions());
            NodeFile.users(BackupDirectory.FILES, directory, id).write(state.users());
            VersionFile.write(BackupDirectory.FILES, directory, id, topology.clusterId());
            commands.prepare(directory);
        }
        while (!stores.isEmpty()) {
            stores.removeLast().close();
        }
        boolean belongsToRoot = directories.publish();
        out.accept(String.format(Locale.ROOT, "restored %,d records as of %s%s. To start:", records,
                Instant.ofEpochMilli(millis), backup.isPartial() ? ", of a backup of one node only" : ""));
        for (int i = 0; i < members.size(); i++) {
            out.accept("  " + commands.of(target.resolve(names.get(i)), places.isEmpty() ? null : members.get(i)));
        }
        commands.advice().forEach(out);
        if (belongsToRoot) {
            out.accept(StartCommands.adviceOnOwner(target));
        }
    }

    private StoreOptions options(Path directory) {
        return StoreOptions.of(directory)
                .withoutThreads()
                .withTombstoneRule(TombstoneRule.KEEP)
                .withSizes(memtableBytes, 1 << 20, TABLE_BYTES, 1 << 20);
    }

    private Store open(Path directory) throws IOException {
        stores.add(Store.open(options(directory), StoreListener.NONE));
        DataGuard.mark(List.of(stores.getLast()), ProtocolVersion.NEWEST);
        return stores.getLast();
    }

    private static Topology topology(Topology old, List<Member> members, @Nullable Replication replication)
            throws IOException {
        Set<String> datacenters = members.stream().map(Member::datacenter).collect(Collectors.toSet());
        Predicate<Replication> fits = each ->
                each.shares().stream().allMatch(share -> datacenters.contains(share.datacenter()));
        List<Keyspace> keyspaces = new ArrayList<>();
        for (Keyspace keyspace : Recount.finished(old.keyspaces())) {
            Replication own = keyspace.replication();
            Replication next = replication != null && (keyspaces.isEmpty() || !fits.test(own)) ? replication : own;
            if (!fits.test(next)) {
                throw new IOException("the replication factor " + next + " names a data center without nodes:"
                        + " see --nodes and --replication-factor");
            }
            keyspaces.add(keyspace.withReplication(next));
        }
        List<Member> sorted = members.stream().sorted(Comparator.comparingLong(Member::id)).toList();
        long clusterId = new SecureRandom().nextLong() | 1;
        Topology first = new Topology(clusterId, old.clusterName(), 1, sorted, new int[old.partitions()], keyspaces);
        return (sorted.size() > 1 && ProtocolVersion.NEWEST >= ProtocolVersion.TEAMS ? first.regrouped() : first)
                .placed()
                .withCatalog(old.catalog());
    }

    /** @param nodes in the order of the ring's members */
    private long fill(Ring ring, List<Store> nodes, Consumer<String> out) throws IOException {
        long bytes = backup.files().stream().mapToLong(BackupFile::size).sum();
        out.accept(String.format(Locale.ROOT, "reading %,d bytes of %s", bytes, from));
        Path scratch = directories.scratch();
        Path files = from.localFiles(backup.files(), Files.createDirectory(scratch.resolve("files"), OWNER_ONLY));
        RestoreDisk disk = new RestoreDisk(
                files, options(scratch), (table, link) -> Files.createSymbolicLink(link, table.toRealPath()), out);
        NewNodes into = new NewNodes(ring, nodes, out);
        try (PastCluster past = new PastCluster(backup, disk, Set.of())) {
            past.replay(millis, into, out);
        }
        return into.recordCount();
    }

    /** Deletes all that is unfinished. */
    @Override
    public void close() throws IOException {
        for (Store store : stores) {
            store.abandon();
        }
        directories.close();
    }
}
