package io.ringtail.server.local;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What can be told of a node from outside, and what it says itself. Immutable.
 *
 * @param id empty while it is not known
 * @param epoch of the topology it goes by; 0 when it does not say
 * @param members of that; 0 when it does not say
 * @param isReady whether it can serve every command
 * @param down ids of those it holds for down
 * @param hints writes that it keeps for others
 * @param silence why it does not say, empty when it does
 */
record NodeReport(
        int number,
        int port,
        long pid,
        NodeProcess.State state,
        String id,
        long epoch,
        int members,
        boolean isReady,
        List<String> down,
        long hints,
        String silence) {
    private static final int ID_SIZE = 12;

    static NodeReport of(LocalNode node) throws IOException {
        NodeProcess process = node.process();
        NodeProcess.State state = process.state();
        long pid = process.pid();
        long epoch = 0;
        int members = 0;
        boolean isReady = false;
        List<String> down = List.of();
        long hints = 0;
        String silence = "";
        if (state == NodeProcess.State.RUNNING) {
            try (BlockingClient client = node.connect()) {
                Map<String, String> server = Answer.fields(client.text("INFO", "server"));
                long answers = number(server, "process_id");
                isReady = !"0".equals(server.get("ready"));
                if (answers != pid) {
                    // Somebody else had the port before; a node that was just started ends soon, since it does not get
                    // it.
                    throw new IOException("process " + answers + " has its port");
                }
                String id = client.text("CLUSTER", "MYID");
                node.remember(id.substring(Math.max(0, id.length() - ID_SIZE)));
                Map<String, String> info = Answer.fields(client.text("CLUSTER", "INFO"));
                epoch = number(info, "cluster_current_epoch");
                members = (int) number(info, "cluster_known_nodes");
                down = down(client.text("CLUSTER", "NODES"));
                hints = waiting(client.call("RT.HINTS"));
            } catch (IOException e) {
                silence = String.valueOf(e.getMessage());
            }
        }
        return new NodeReport(
                node.number(), node.port(), pid, state, Objects.requireNonNullElse(node.id(), ""), epoch, members, isReady,
                down, hints, silence);
    }

    /** The id of a node, which it has told now or earlier. */
    static String idOf(LocalNode node) throws IOException {
        String id = of(node).id();
        if (id.isEmpty()) {
            throw new IOException("the id of node " + node.number() + " is not known: it has not been up yet");
        }
        return id;
    }

    /** Ids of the lines of {@code CLUSTER NODES} whose flags, the third word, say that the node has failed. */
    private static List<String> down(String nodes) {
        return nodes.lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length > 2 && List.of(words[2].split(",", -1)).contains("fail"))
                .map(words -> words[0].substring(Math.max(0, words[0].length() - ID_SIZE)))
                .toList();
    }

    /** 0 if the node does not tell. */
    private static long waiting(Reply hints) throws IOException {
        List<String> found = hints instanceof Reply.Array ? Answer.all(hints, "waiting") : List.of();
        return found.isEmpty() ? 0 : Long.parseLong(found.getFirst());
    }

    private static long number(Map<String, String> fields, String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }

    /** Prints a line for each; a node that another holds for down is named by its number. */
    static void print(List<NodeReport> reports, PrintStream out) {
        print(out, "node", "state", "address", "pid", "id", "epoch", "members", "down", "hints", "");
        for (NodeReport report : reports) {
            boolean says = report.members > 0;
            print(
                    out,
                    Integer.toString(report.number),
                    LocalNode.name(report.state),
                    "127.0.0.1:" + report.port,
                    report.state == NodeProcess.State.DEAD ? "-" : Long.toString(report.pid),
                    report.id.isEmpty() ? "-" : report.id,
                    says ? Long.toString(report.epoch) : "-",
                    says ? Integer.toString(report.members) : "-",
                    report.down.isEmpty() ? "-" : names(report.down, reports),
                    says ? Long.toString(report.hints) : "-",
                    report.silence);
        }
    }

    private static void print(PrintStream out, Object... columns) {
        out.println(String.format(Locale.ROOT, "%-4s  %-7s  %-15s  %-7s  %-12s  %-5s  %-7s  %-6s  %-6s  %s", columns)
                .stripTrailing());
    }

    private static String names(List<String> ids, List<NodeReport> reports) {
        return ids.stream()
                .map(id -> reports.stream()
                        .filter(report -> report.id.equals(id))
                        .map(report -> Integer.toString(report.number))
                        .findFirst()
                        .orElse(id))
                .sorted()
                .collect(Collectors.joining(","));
    }
}
