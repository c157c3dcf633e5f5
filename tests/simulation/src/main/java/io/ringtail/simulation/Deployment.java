package io.ringtail.simulation;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.commitlog.SyncPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * Chooses the {@link Program} for each start of a node. A restart may upgrade a node, and never downgrades it.
 *
 * <p>A cluster takes no node that is older than all its members. So the founder has the oldest version, and nodes that
 * join a running cluster have the newest. One for each run. Confined to the world's thread.
 */
final class Deployment {
    /** The oldest version that has leaders, and so the oldest that is linearizable. */
    static final int OLDEST_MIXED = Math.min(ProtocolVersion.LEADERS, ProtocolVersion.NEWEST);

    private final RandomGenerator random;
    private final SyncPolicy syncPolicy;
    private final List<Integer> firstVersions;
    private final List<Integer> versions;
    private final boolean hasSearch;

    /** @param versions of the first machines, by index; further machines get the newest */
    Deployment(RandomGenerator random, SyncPolicy syncPolicy, List<Integer> versions) {
        this(random, syncPolicy, versions, false);
    }

    private Deployment(RandomGenerator random, SyncPolicy syncPolicy, List<Integer> versions, boolean hasSearch) {
        this.hasSearch = hasSearch;
        this.random = random;
        this.syncPolicy = syncPolicy;
        this.firstVersions = List.copyOf(versions);
        this.versions = new ArrayList<>(versions);
    }

    /** In every third run the nodes have different versions, from {@link #OLDEST_MIXED} on. */
    static Deployment draw(RandomGenerator random, int nodes, SyncPolicy syncPolicy) {
        List<Integer> versions = new ArrayList<>();
        if (nodes > 1 && random.nextInt(3) == 0) {
            int oldest = random.nextInt(OLDEST_MIXED, Math.max(OLDEST_MIXED + 1, ProtocolVersion.NEWEST));
            int upgraded = random.nextInt(1, nodes);
            for (int i = 0; i < nodes; i++) {
                int drawn = random.nextInt(oldest, ProtocolVersion.NEWEST + 1);
                versions.add(i == 0 ? oldest : i == upgraded ? ProtocolVersion.NEWEST : drawn);
            }
        }
        return new Deployment(random, syncPolicy, versions);
    }

    /** An index needs the newest version at all members. */
    static Deployment withSearch(RandomGenerator random, SyncPolicy syncPolicy) {
        return new Deployment(random, syncPolicy, List.of(), true);
    }

    boolean hasSearch() {
        return hasSearch;
    }

    boolean isMixed() {
        return firstVersions.stream().anyMatch(version -> version < ProtocolVersion.NEWEST);
    }

    boolean syncsEveryWrite() {
        return syncPolicy == SyncPolicy.ALWAYS;
    }

    Program programOf(int machine) {
        return new Program(
                machine < versions.size() ? versions.get(machine) : ProtocolVersion.NEWEST, syncPolicy, hasSearch);
    }

    /** The machine is about to start again. Every other restart brings the newest program. */
    void maybeUpgrade(int machine) {
        if (random.nextBoolean()) {
            upgrade(machine);
        }
    }

    void upgrade(int machine) {
        if (machine < versions.size()) {
            versions.set(machine, ProtocolVersion.NEWEST);
        }
    }

    @Override
    public String toString() {
        String mixed = versions.isEmpty() ? "" : ", protocol versions " + firstVersions + ", in the end " + versions;
        return "appendfsync " + syncPolicy.name().toLowerCase(Locale.ROOT) + mixed;
    }
}
