package io.ringtail.server.command.backup;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.Turnover;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreBackups.Item;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.config.Settings;
import io.ringtail.server.security.WithheldSecret;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * {@code RT.BACKUP}: a node's side of {@code ringtail backup}. A client names files by their numbers only, and the node
 * writes nowhere but in its data directory. Safe for concurrent use.
 */
public record BackupCommands(Services services, Subcommands backup) {
    public static final int CHUNK_BYTES = 1 << 20;

    private interface Step {
        void run(Call call, Store store) throws IOException;
    }

    public static void register(CommandTable table, Services services) {
        Subcommands backup = Subcommands.of(table, "rt.backup", "ringtail", "0.1.0",
                        "Serves the tool ringtail backup.")
                .each("O(N), N files", ADMIN, NOSCRIPT, NO_MULTI, WORKER, CommandFlag.ALL_DATABASES);
        BackupCommands all = new BackupCommands(services, backup);
        all.add("state", 2, all::state, "Tells the node's id, its clock and what it has besides keys.", "");
        all.add("begin", 3, all::begin, "Lists the tables, and keeps them.", "number");
        all.add("renew", 2, BackupCommands::renew, "Keeps them for another ten minutes.", "");
        all.add("end", 3, BackupCommands::end, "Lets them go.", "number");
        all.add("log", 4, all::log, "Syncs the log and lists its segments.", "position moment");
        all.add("mark", 3, BackupCommands::mark, "Marks the end of a backup's records in the log.", "moment");
        all.add("turnover", 2, BackupCommands::turnover, "Tells the last join that a departure has followed.", "");
        all.add("amnesia", 2, all::amnesia, "Tells how many partitions may lack acknowledged writes here.", "");
        all.add("path", 4, BackupCommands::path, "Tells where a file is.", "TABLE|LOG id");
        all.add("read", 6, BackupCommands::read, "Reads a part of a file.", "TABLE|LOG id offset size");
        all.add("saved", 3, all::saved, "Notes the last moment of a complete backup.", "moment");
        HelpText.addTo(backup.container());
    }

    private void add(String name, int arity, Step step, String summary, String syntax) {
        CommandHandler handler = call -> {
            if (!(services.data().cluster() instanceof ClusterView cluster)) {
                throw new CommandException("ERR this server has no data directory");
            }
            try {
                step.run(call, cluster.node().store());
            } catch (IOException e) {
                throw new CommandException("ERR the backup cannot go on: " + e.getMessage());
            }
        };
        backup.add(name, arity, handler, summary, syntax);
    }

    private static long natural(Call call, int index) {
        return call.integer(index, 0, "ERR value is not an integer or out of range");
    }

    private void state(Call call, Store store) throws IOException {
        ClusterNode node = NodeIds.member(services);
        if (node.isQuarantined()) {
            throw new IOException("this node runs on a copy that may hold deleted keys");
        }
        // A table may have the first records of an entry. The hybrid clock has seen the time of that whole entry.
        long hlc = Math.max(node.clock().nowHlc(), store.maxHlc());
        long millis = Math.max(node.clock().nowMillis(), HybridLogicalClock.millis(hlc));
        MessageWriter out = new MessageWriter().beginBare().writeLong(store.nodeId());
        boolean hasSecret = services.configuration().differs(Settings.CLUSTER_SECRET);
        byte[] users = WithheldSecret.withhold(services.data().users().read(), hasSecret);
        Topology topology = node.ring().topology().withCatalog(node.catalog().current());
        new Backup.State(millis, topology, services.data().functions().read(), users).write(out);
        call.reply().bulk(out.toByteArray());
    }

    private void begin(Call call, Store store) throws IOException {
        long closedHlc = NodeIds.member(services).settledTimes().closed();
        MessageWriter out = new MessageWriter().beginBare();
        new NodeCopy(store.nodeId(), closedHlc, store.backups().pin(call.integer(2)), List.of()).write(out);
        call.reply().bulk(out.toByteArray());
    }

    private static void renew(Call call, Store store) {
        store.backups().renew();
        call.reply().ok();
    }

    private static void end(Call call, Store store) {
        store.backups().unpin(call.integer(2));
        call.reply().ok();
    }

    private void log(Call call, Store store) throws IOException {
        // What this node writes from now on is later than the moment, even if its clock is behind.
        NodeIds.member(services).clock().observe(HybridLogicalClock.lastOf(natural(call, 3)));
        List<Item> segments = store.backups().logFrom(natural(call, 2));
        if (segments == null) {
            call.reply().nullBulk();
            return;
        }
        MessageWriter out = new MessageWriter().beginBare();
        NodeCopy.writeItems(out, segments);
        call.reply().bulk(out.toByteArray());
    }

    private static void mark(Call call, Store store) {
        store.backups().markEnd(natural(call, 2));
        call.reply().ok();
    }

    private static void turnover(Call call, Store store) {
        call.reply().integer(Turnover.epochOf(store));
    }

    private void amnesia(Call call, Store store) {
        call.reply().integer(NodeIds.member(services).partitionsCatchingUp());
    }

    private void saved(Call call, Store store) throws IOException {
        var _ = NodeIds.member(services);
        if (!services.data().lastBackup().note(natural(call, 2))) {
            throw new CommandException("ERR the moment lies in the future of this node's clock");
        }
        call.reply().ok();
    }

    private static boolean isTable(Call call) {
        return Arguments.isFirstOf(call, 2, "TABLE", "LOG");
    }

    private static void path(Call call, Store store) {
        call.reply().bulk(store.backups().path(isTable(call), natural(call, 3)).toAbsolutePath().toString());
    }

    private static void read(Call call, Store store) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, natural(call, 5)));
        store.backups().read(isTable(call), natural(call, 3), natural(call, 4), chunk);
        call.reply().bulk(chunk.array(), 0, chunk.position());
    }
}
