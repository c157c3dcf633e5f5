package io.ringtail.server.command.service;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.server.command.CommandException;
import java.util.Locale;

/**
 * How commands write and read the ids of nodes: 12 hexadecimal digits in Ringtail's own commands and in logs; 40 of
 * them in {@code CLUSTER}, as Redis has it. The 40 begin with the 12, because tools show the first 8 digits only, and
 * end with them, because programs take the last 12 for Ringtail's own commands. Either form is read everywhere, and so
 * is one of 28 zeros and the 12, which version 0.1 wrote. The addresses of nodes are written and read here too. Pure.
 */
public final class NodeIds {
    static final int LONG_SIZE = 40;

    private static final int SHORT_SIZE = 12;

    private NodeIds() {}

    /** The id as logs have it. */
    public static String name(long id) {
        return String.format(Locale.ROOT, "%012x", id);
    }

    /** The id as {@code CLUSTER} has it. */
    public static String longName(long id) {
        return name(id) + "0".repeat(LONG_SIZE - 2 * SHORT_SIZE) + name(id);
    }

    /** @throws CommandException when it is no id */
    public static long parse(String text) {
        long id = parseOrZero(text);
        if (id == 0) {
            throw new CommandException("ERR '" + text + "' is no node id: 12 hexadecimal digits, or 40");
        }
        return id;
    }

    /** 0, which is no node's, when it is no id. */
    public static long parseOrZero(String text) {
        if (!text.matches("(0{12}|[0-9a-fA-F]{12})0{16}[0-9a-fA-F]{12}|[0-9a-fA-F]{12}")) {
            return 0;
        }
        long id = Long.parseLong(text.substring(text.length() - SHORT_SIZE), 16);
        long first = Long.parseLong(text.substring(0, SHORT_SIZE), 16);
        return first == 0 || first == id ? id : 0;
    }

    /** The cluster this server's node is in. @throws CommandException when it is in none */
    public static ClusterView cluster(Services services) {
        ClusterView cluster = services.data().cluster();
        if (cluster == null) {
            throw new CommandException("ERR this server's data are not a cluster's");
        }
        return cluster;
    }

    /**
     * This server's node, as a member of a cluster, if only of itself. @throws CommandException when it has not been
     * let in
     */
    public static ClusterNode member(Services services) {
        ClusterNode node = cluster(services).node();
        String refusal = node.refusal();
        if (refusal != null) {
            throw new CommandException(refusal);
        }
        return node;
    }

    /** Where clients find a member. */
    public static String address(Member member) {
        return (member.host().contains(":") ? "[" + member.host() + "]" : member.host()) + ":" + member.clientPort();
    }

    /** The host of {@code host:port} or {@code [host]:port}; empty if there is no colon. */
    public static String host(String address) {
        String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
