package io.ringtail.server.sentinel;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.ReplyValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * {@code SENTINEL}, {@code ROLE} and {@code INFO}, in the words of Redis' Sentinel. No replicas are listed: every node
 * says that it is a master, and clients check that. Confined to the Sentinel's thread.
 */
record MasterCommands(long selfId, Supplier<Choice> current, LongSupplier switches, Consumer<Instance> failOver) {
    private static final CommandException UNKNOWN_NAME = new CommandException("ERR No such master with that name");

    private static final List<String> HELP = List.of(
            "SENTINEL <subcommand> [<name>]. Subcommands are:",
            "GET-MASTER-ADDR-BY-NAME, MASTER, REPLICAS, SENTINELS, CKQUORUM, FAILOVER <name>",
            "MASTERS, MYID, HELP");

    /** @param words behind {@code SENTINEL}; at least one */
    void sentinel(List<String> words, boolean isEncrypted, ReplyWriter reply) {
        Choice choice = current.get();
        String subcommand = words.getFirst().toLowerCase(Locale.ROOT);
        switch (subcommand) {
            case "get-master-addr-by-name" -> {
                Instance master = choice.master(name(words));
                if (master == null) {
                    reply.nullArray();
                } else {
                    ReplyValues.write(reply, List.of(master.member().host(), master.dataPort(isEncrypted)));
                }
            }
            case "master", "primary" -> master(name(words), isEncrypted).writeTo(reply);
            case "masters", "primaries" ->
                ReplyValues.write(
                        reply,
                        choice.names().stream()
                                .map(name -> master(name, isEncrypted))
                                .toList());
            case "replicas", "slaves" -> {
                Instance ignored = known(name(words));
                reply.arrayHeader(0);
            }
            case "sentinels" -> {
                Instance ignored = known(name(words));
                ReplyValues.write(reply, others().stream().map(this::sentinel).toList());
            }
            case "ckquorum" -> {
                Instance ignored = known(name(words));
                reply.simpleString("OK " + choice.serving().size()
                        + " usable Sentinels. Quorum and failover authorization can be reached");
            }
            case "failover" -> {
                Instance master = known(name(words));
                if (choice.serving().size() < 2) {
                    throw new CommandException("NOGOODSLAVE No suitable replica to promote");
                }
                failOver.accept(master);
                reply.ok();
            }
            case "myid" -> reply.bulk(NodeIds.longName(selfId));
            case "pending-scripts" -> reply.arrayHeader(0);
            case "help" -> ReplyValues.write(reply, HELP);
            case "monitor", "remove", "set", "reset", "flushconfig", "config" ->
                throw new CommandException(
                        "ERR this Sentinel watches its own cluster, and has the settings of its node");
            default ->
                throw new CommandException(
                        "ERR unknown subcommand '" + SentinelClient.shown(words.getFirst()) + "'. Try SENTINEL HELP.");
        }
    }

    private static String name(List<String> words) {
        if (words.size() != 2) {
            throw CommandException.wrongArity("sentinel|" + words.getFirst().toLowerCase(Locale.ROOT));
        }
        return words.get(1);
    }

    private Instance known(String name) {
        Instance master = current.get().master(name);
        if (master == null) {
            throw UNKNOWN_NAME;
        }
        return master;
    }

    private List<Instance> others() {
        return current.get().sentinels().stream()
                .filter(each -> each.member().id() != selfId)
                .toList();
    }

    private Fields master(String name, boolean isEncrypted) {
        Instance master = known(name);
        long servedMillis =
                Math.max(0, System.currentTimeMillis() - master.state().servingSinceMillis());
        return record(name, master, master.dataPort(isEncrypted), "master")
                .add("info-refresh", "0")
                .add("role-reported", "master")
                .add("role-reported-time", Long.toString(servedMillis))
                .add("config-epoch", Long.toString(switches.getAsLong()))
                .add("num-slaves", "0")
                .add("num-other-sentinels", Integer.toString(others().size()))
                .add("quorum", "1")
                .add("failover-timeout", "0")
                .add("parallel-syncs", "1");
    }

    private Fields sentinel(Instance other) {
        String flags = current.get().serves(other.member().id()) ? "sentinel" : "s_down,sentinel,disconnected";
        return record(other.runId(), other, Integer.toString(other.state().port()), flags)
                .add("last-hello-message", "0")
                .add("voted-leader", "?")
                .add("voted-leader-epoch", "0");
    }

    /** A Sentinel of Redis sends numbers as texts too. */
    private Fields record(String name, Instance of, String port, String flags) {
        return new Fields()
                .add("name", name)
                .add("ip", of.member().host())
                .add("port", port)
                .add("runid", of.runId())
                .add("flags", flags)
                .add("link-pending-commands", "0")
                .add("link-refcount", "1")
                .add("last-ping-sent", "0")
                .add("last-ok-ping-reply", "0")
                .add("last-ping-reply", "0")
                .add("down-after-milliseconds", Long.toString(current.get().downAfterMillis()));
    }

    void role(ReplyWriter reply) {
        ReplyValues.write(reply, List.of("sentinel", current.get().names()));
    }

    /** @param sections in lower case; empty for all */
    void info(List<String> sections, String version, int port, boolean isEncrypted, ReplyWriter reply) {
        boolean isAll = sections.isEmpty() || !Collections.disjoint(sections, List.of("all", "default", "everything"));
        Choice choice = current.get();
        List<String> lines = new ArrayList<>();
        if (isAll || sections.contains("server")) {
            lines.addAll(List.of(
                    "# Server",
                    "redis_version:" + version,
                    "redis_mode:sentinel",
                    "run_id:" + NodeIds.longName(selfId),
                    "tcp_port:" + port,
                    ""));
        }
        if (isAll || sections.contains("sentinel")) {
            lines.addAll(List.of(
                    "# Sentinel",
                    "sentinel_masters:" + choice.names().size(),
                    "sentinel_tilt:0",
                    "sentinel_running_scripts:0",
                    "sentinel_scripts_queue_length:0"));
            for (String name : choice.names()) {
                lines.add("master" + choice.names().indexOf(name) + ":name=" + name + ",status=ok,address="
                        + known(name).dataAddress(isEncrypted).replace(' ', ':') + ",slaves=0,sentinels="
                        + (others().size() + 1));
            }
            lines.add("");
        }
        reply.verbatim("txt", String.join("\r\n", lines));
    }
}
