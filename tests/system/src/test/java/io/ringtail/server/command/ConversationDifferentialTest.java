package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a client is told of a command's form, in and out of transactions, and what {@code COMMAND} says are the same
 * here and from a real Redis. Skipped where there is none.
 *
 * <p>{@link RedisDifferentialTest} compares what commands do to data.
 */
class ConversationDifferentialTest {
    /** One conversation a paragraph; after each the connection is reset and all data are deleted. */
    private static final String CONVERSATIONS =
            """
            MULTI
            EXEC x
            PING
            EXEC

            MULTI
            SET a
            EXEC

            MULTI
            NOSUCH
            SET a 1
            EXEC
            GET a

            MULTI
            MULTI
            WATCH a
            SET a 1
            EXEC

            MULTI
            DISCARD x
            DISCARD

            MULTI
            SELECT x
            SELECT 1
            EXEC

            SELECT x
            SELECT 99
            SELECT -1
            SELECT 99999999999999
            SELECT 99999999999999999999

            CLIENT UNBLOCK 1 foo
            CLIENT UNBLOCK x
            CLIENT UNBLOCK 1 TIMEOUT
            CLIENT UNBLOCK 1 ERROR x

            COMMAND INFO nosuch
            COMMAND GETKEYS SINTERCARD 3 a
            COMMAND GETKEYS SINTERCARD x a
            COMMAND GETKEYS GET
            COMMAND GETKEYS GET a b
            COMMAND GETKEYS PING x
            COMMAND GETKEYSANDFLAGS SET k v
            COMMAND GETKEYSANDFLAGS SET k v GET
            COMMAND GETKEYSANDFLAGS BITFIELD k GET u8 0
            COMMAND GETKEYSANDFLAGS BITFIELD k SET u8 0 1
            COMMAND GETKEYSANDFLAGS RENAME a b
            COMMAND GETKEYSANDFLAGS BITOP AND a b c
            COMMAND GETKEYSANDFLAGS SINTERCARD 2 a b LIMIT 1
            """;

    /**
     * Subcommands that change a cluster's slots, which are not given by hand here: each takes any arguments, and says
     * so.
     */
    private static final Set<String> ARITY_DIFFERS = Set.of(
            "zrank", "zrevrank", "cluster|addslotsrange", "cluster|delslotsrange", "cluster|setslot",
                    "cluster|replicate");

    @TempDir
    static Path directory;

    private static RealRedis redis;
    private static LocalCluster cluster;
    private static Socket socket;
    private static InputStream in;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        redis = RealRedis.startVersion7(directory);
        cluster = LocalCluster.start(directory.resolve("nodes"), 1);
        socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port(0));
        in = new BufferedInputStream(socket.getInputStream());
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            socket.close();
            cluster.close();
        }
        if (redis != null) {
            redis.close();
        }
    }

    @Test
    void conversationsGoAsWithRedis() throws IOException {
        List<String> differences = new ArrayList<>();
        for (String protocol : List.of("2", "3")) {
            for (String conversation : CONVERSATIONS.split("\n\n")) {
                compare("HELLO " + protocol, false, differences);
                for (String line : conversation.strip().split("\n")) {
                    compare(line, true, differences);
                }
                compare("RESET", true, differences);
                compare("FLUSHALL", true, differences);
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static void compare(String line, boolean matters, List<String> differences) throws IOException {
        String theirs = redis.ask(words(line));
        String ours = ask(words(line));
        if (matters && !ours.equals(theirs)) {
            differences.add(line + "\n  Redis " + theirs + "\n  here  " + ours);
        }
    }

    @Test
    void commandsAreDescribedAsByRedis() throws IOException {
        Set<String> names = names(redis.ask(words("COMMAND LIST")));
        names.retainAll(names(ask(words("COMMAND LIST"))));
        assertThat(names).hasSizeGreaterThan(150);
        List<String> differences = new ArrayList<>();
        for (String name : names) {
            boolean isContainer = name.equals("debug") || names.stream().anyMatch(each -> each.startsWith(name + "|"));
            if (isContainer) {
                continue;
            }
            String theirs = redis.ask(words("COMMAND INFO " + name))
                    // Each node here answers for the whole cluster, and notes are for people.
                    .replaceAll("\"re(quest|sponse)_policy:\\w+\" ?", "")
                    .replaceAll("\"notes\" \"[^\"]*\" ", "")
                    .replace("\" ]", "\"]");
            // Since Redis 7.2 scripts may call blocking commands.
            theirs = theirs.replace("noscript blocking", "blocking");
            String ours = ask(words("COMMAND INFO " + name));
            if (ARITY_DIFFERS.contains(name)) {
                theirs = theirs.replaceFirst(":-?\\d+", "");
                ours = ours.replaceFirst(":-?\\d+", "");
            }
            if (!ours.equals(theirs)) {
                differences.add(name + "\n  Redis " + theirs + "\n  here  " + ours);
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static Set<String> names(String list) {
        return new TreeSet<>(Arrays.asList(list.substring(1, list.length() - 1).replace("\"", "").split(" ")));
    }

    private static List<String> words(String line) {
        return List.of(line.split(" "));
    }

    private static String ask(List<String> words) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(("*" + words.size() + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        for (String word : words) {
            out.writeBytes(("$" + word.length() + "\r\n" + word + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        }
        socket.getOutputStream().write(out.toByteArray());
        return RespText.read(in);
    }
}
