package io.ringtail.server.job.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.view.Source;
import io.ringtail.protocol.Request;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.clients.SampleRequests;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTester;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.MemoryStore;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.session.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** A write that is known to read goes to its leader without a first run at its client's node. */
class BlindCommandsTest {
    private final List<AtomicInteger> runsByNode = new ArrayList<>();

    private static boolean mayBeBlind(Command command, String line) {
        Request request = Request.of(Stream.of(line.split(" "))
                .map(word -> word.getBytes(ISO_8859_1))
                .toArray(byte[][]::new));
        return Plan.mayBeBlind(Job.of(Origin.CLIENT, Caller.elsewhere("test", null, 0, 2), command, request, null));
    }

    /** In a group a blind write does not outlive its leader, so none may be sent there. */
    @Test
    void eachWriteThatIsSaidToReadDoesRead() throws IOException {
        Stream<String> withOptions =
                Stream.of("SET a 1 NX", "SET a 1 GET", "SET a 1 KEEPTTL", "SET a 1 PX 100 XX", "MSETEX 1 a 1 EX 9");
        List<String> readers = new ArrayList<>();
        for (String line :
                Stream.concat(withOptions, SampleRequests.lines().stream()).toList()) {
            try (CommandTester tester = new CommandTester()) {
                Command command = tester.commands.get(line.split(" ")[0].toLowerCase(Locale.ROOT));
                if (command != null && isRoutedByPlan(command) && !mayBeBlind(command, line)) {
                    assertThat(readCount(tester, line)).as(line).isPositive();
                    readers.add(command.name());
                }
            }
        }
        assertThat(readers).contains("set", "del", "rename", "sunionstore", "pfmerge", "msetnx");
    }

    private static boolean isRoutedByPlan(Command command) {
        return KeyPositions.hasKeys(command)
                && command.usesNamedKeysOnly()
                && !command.has(CommandFlag.BLOCKING)
                && !Plan.readsThenWrites(command);
    }

    private static int readCount(CommandTester tester, String line) {
        AtomicInteger reads = new AtomicInteger();
        UnaryOperator<Source> counting = MemoryStore.around(Source.class, (method, _, original) -> {
            reads.addAndGet(method.equals("read") ? 1 : 0);
            return original.call();
        });
        MemoryStore.intercept(tester.call.execution(), counting, UnaryOperator.identity());
        tester.run(line);
        return reads.get();
    }

    private void addCountedCommand(CommandTable table) {
        AtomicInteger runs = new AtomicInteger();
        runsByNode.add(runs);
        table.addWrite("counted", 3, call -> {
                    runs.incrementAndGet();
                    call.reply().integer(call.data().exists(call.key(1)) ? 1 : 0);
                })
                .keys(1, 2, 1)
                .docs("1.0.0", "O(1)", "Tells whether the first key is there.", "key other");
    }

    @Test
    void aWriteOfSeveralKeysRunsOnlyAtTheirLeader(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, this::addCountedCommand)) {
            cluster.awaitLeaders();
            int leader = cluster.leaderOf("{t}a");
            int follower = (leader + 1) % 3;
            try (Jedis client = new Jedis("127.0.0.1", cluster.port(follower), 30_000)) {
                assertThat(client.sendCommand(() -> "COUNTED".getBytes(ISO_8859_1), "{t}a", "{t}b"))
                        .isEqualTo(0L);
            }
            assertThat(runsByNode.get(follower)).hasValue(0);
        }
    }
}
