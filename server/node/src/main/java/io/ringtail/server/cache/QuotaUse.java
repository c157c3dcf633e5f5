package io.ringtail.server.cache;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.service.Quotas;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.loop.Chore;
import io.ringtail.server.loop.ThreadHost;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks all nodes what their walks have found of the keyspaces with a quota, and tells the {@link Quotas}. It asks on a
 * thread of its own, because a walk may take minutes. Safe for concurrent use.
 */
final class QuotaUse implements AutoCloseable {
    private static final int ASK_MILLIS = 500;
    private static final byte[] NOT_MEASURED = {};

    private final ClusterNode node;
    private final Survey survey;
    private final Quotas quotas;
    private final Chore chore;
    /** Confined to the chore's thread. */
    private Map<String, PartitionSizes> agreed = Map.of();

    private volatile Map<String, byte[]> ownReports = Map.of();

    QuotaUse(ClusterNode node, Survey survey, Quotas quotas, ThreadHost threads) {
        chore = new Chore(threads, "quotas", this::ask);
        this.node = node;
        this.survey = survey;
        this.quotas = quotas;
        survey.answer(Survey.Subject.QUOTA_BYTES, prefix -> ownReport(new String(prefix, StandardCharsets.UTF_8)));
    }

    /** Takes a {@link PartitionSizes#report} for each prefix, after a whole walk. */
    void measured(Map<String, byte[]> reports) {
        ownReports = Map.copyOf(reports);
    }

    private byte[] ownReport(String prefix) {
        return ownReports.getOrDefault(prefix, NOT_MEASURED);
    }

    /** Begins to ask if a keyspace has a quota. Does not block. */
    void look() {
        if (node.ring().topology().keyspaces().stream().anyMatch(Keyspace::hasQuota)) {
            chore.wake();
        }
    }

    private long ask() {
        Topology topology = node.ring().topology();
        Map<String, PartitionSizes> next = new HashMap<>();
        Map<String, Long> sums = new HashMap<>();
        for (Keyspace keyspace : topology.keyspaces()) {
            if (keyspace.hasQuota() && !chore.isClosed()) {
                PartitionSizes sizes = agreed.get(keyspace.prefix());
                // A node that joins another cluster may get another number of partitions.
                if (sizes == null || sizes.partitions() != topology.partitions()) {
                    sizes = new PartitionSizes(topology.partitions());
                }
                sizes.agreeWith(reports(keyspace.prefix()));
                next.put(keyspace.prefix(), sizes);
                sums.put(keyspace.prefix(), sizes.sum());
            }
        }
        agreed = next;
        quotas.measured(sums);
        return next.isEmpty() ? Chore.DONE : ASK_MILLIS;
    }

    private List<byte[]> reports(String prefix) {
        byte[] question = prefix.getBytes(StandardCharsets.UTF_8);
        List<byte[]> reports = new ArrayList<>(
                chore.await(survey.ask(Survey.Subject.QUOTA_BYTES, question)).values());
        if (node.options().flaws().contains(Flaw.QUOTA_OF_OWN_REPLICAS)) {
            reports.clear();
        }
        reports.add(ownReport(prefix));
        return reports;
    }

    @Override
    public void close() {
        chore.close();
    }
}
