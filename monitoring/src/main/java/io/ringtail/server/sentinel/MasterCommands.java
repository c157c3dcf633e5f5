package io.ringtail.server.sentinel;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.NodeIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * {@code SENTINEL}, {@code ROLE} and {@code INFO}, in the words of Redis' Sentinel. No replicas are listed: every node
 * says that it is a master, and clients check that. Confined to the Sentinel's thread.
 */
final class MasterCommands {
    private static final CommandException UNKNOWN_NAME = new CommandException("ERR No such master with that name");

    private static final List<String> HELP = List.of(
            "SENTINEL <subcommand> [<name>]. Subcommands are:",
            "GET-MASTER-ADDR-BY-NAME, MASTER, REPLICAS, SENTINELS, CKQUORUM, FAILOVER <name>",
            "MASTERS, MYID, HELP");

    /** What they tell of. */
    interface Source {
        Choice choice();

        long switches();

        void failOver(Instance master);
    }

    private final long selfId;
    private final Source source;

    MasterCommands(long selfId, Source source) {
        this.selfId = selfId;
        this.source = source;
    }

    /** @param words behind {@code SENTINEL}; at least one */
    void sentinel(List<String> words, boolean isEncrypted, ReplyWriter reply) {
        Choice choice = source.choice();
        String subcommand = words.getFirst().toLowerCase(Locale.ROOT);
        switch (subcommand) {
            case "get-master-addr-by-name" -> {
                Instance master = choice.master(name(words));
                if (master == null) {
                    reply.nullArray();
                } else {
                    texts(List.of(master.member().host(), master.dataPort(isEncrypted)), reply);
                }
            }
            case "master", "primary" -> master(name(words), isEncrypted, reply);
            case "masters", "primaries" -> {
                reply.arrayHeader(choice.names().size());
                choice.names().forEach(name -> master(name, isEncrypted, reply));
            }
            case "replicas", "slaves" -> {
                Instance ignored = known(name(words));
                reply.arrayHeader(0);
            }
            case "sentinels" -> {
                Instance ignored = known(name(words));
                reply.arrayHeader(others().size());
                others().forEach(other -> sentinel(other, reply));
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
                source.failOver(master);
                reply.ok();
            }
            case "myid" -> reply.bulk(NodeIds.longName(selfId));
            case "pending-scripts" -> reply.arrayHeader(0);
            case "help" -> texts(HELP, reply);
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
            throw SentinelClient.wrongArity("sentinel|" + words.getFirst().toLowerCase(Locale.ROOT));
        }
        return words.get(1);
    }

    private Instance known(String name) {
        Instance master = source.choice().master(name);
        if (master == null) {
            throw UNKNOWN_NAME;
        }
        return master;
    }

    private List<Instance> others() {
        return source.choice().sentinels().stream()
                .filter(each -> each.member().id() != selfId)
                .toList();
    }

    private void master(String name, boolean isEncrypted, ReplyWriter reply) {
        Instance master = known(name);
        long servedMillis =
                Math.max(0, System.currentTimeMillis() - master.state().servingSinceMillis());
        record(
                name,
                master,
                master.dataPort(isEncrypted),
                "master",
                reply,
                "info-refresh",
                0,
                "role-reported",
                "master",
                "role-reported-time",
                servedMillis,
                "config-epoch",
                source.switches(),
                "num-slaves",
                0,
                "num-other-sentinels",
                others().size(),
                "quorum",
                1,
                "failover-timeout",
                0,
                "parallel-syncs",
                1);
    }

    private void sentinel(Instance other, ReplyWriter reply) {
        record(
                other.runId(),
                other,
                Integer.toString(other.state().port()),
                source.choice().serves(other.member().id()) ? "sentinel" : "s_down,sentinel,disconnected",
                reply,
                "last-hello-message",
                0,
                "voted-leader",
                "?",
                "voted-leader-epoch",
                0);
    }

    private void record(String name, Instance of, String port, String flags, ReplyWriter reply, Object... more) {
        Object[] common = {
            "name",
            name,
            "ip",
            of.member().host(),
            "port",
            port,
            "runid",
            of.runId(),
            "flags",
            flags,
            "link-pending-commands",
            0,
            "link-refcount",
            1,
            "last-ping-sent",
            0,
            "last-ok-ping-reply",
            0,
            "last-ping-reply",
            0,
            "down-after-milliseconds",
            source.choice().downAfterMillis()
        };
        reply.mapHeader((common.length + more.length) / 2);
        Stream.concat(Stream.of(common), Stream.of(more)).forEach(word -> reply.bulk(word.toString()));
    }

    void role(ReplyWriter reply) {
        reply.arrayHeader(2);
        reply.bulk("sentinel");
        texts(source.choice().names(), reply);
    }

    /** @param sections in lower case; empty for all */
    void info(List<String> sections, String version, int port, boolean isEncrypted, ReplyWriter reply) {
        boolean isAll = sections.isEmpty() || !Collections.disjoint(sections, List.of("all", "default", "everything"));
        Choice choice = source.choice();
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

    private static void texts(List<String> texts, ReplyWriter reply) {
        reply.arrayHeader(texts.size());
        texts.forEach(reply::bulk);
    }
}
