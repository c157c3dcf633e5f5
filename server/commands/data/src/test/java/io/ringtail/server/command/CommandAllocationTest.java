package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.record.Stripes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.data.DataCommands;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that make up most of any load leave no garbage. */
class CommandAllocationTest {
    private static final int RUNS = 20_000;
    /** What loading classes and the like may take: less than a byte a run. */
    private static final long SLACK_BYTES = 16_000;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET k", "SET k value", "SET k value EX 100", "SET k value XX KEEPTTL GET", "SETNX k value",
                "SETEX k 10 value", "GETSET k value", "GETEX k EX 100", "MGET k l m", "MSET k 1 l 2", "APPEND k value",
                "STRLEN k", "GETRANGE k 0 -1", "SETRANGE k 5 value", "INCR k", "DECRBY k 5", "SETBIT k 5 1", "GETBIT k 5",
                "BITCOUNT k 0 -1 BIT", "BITFIELD k INCRBY u8 #1 1", "DEL k", "EXISTS k", "TYPE k", "EXPIRE k 100 NX",
                "PTTL k", "PERSIST k", "COPY k l REPLACE"
            })
    void noGarbage(String line, @TempDir Path directory) throws IOException {
        Request request = Request.of(CommandTester.words(line).stream()
                .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                .toArray(byte[][]::new));
        Command command = command(CommandTester.words(line).getFirst());
        try (Store store = Store.open(StoreOptions.of(directory).withoutThreads(), StoreListener.NONE);
                Execution execution = Execution.alone(new LocalCoordinator(store, () -> 1_000_000), false)) {
            Call call = new Call(execution).begin(command, request, new ReplyWriter(), 0);
            long ignored = allocatedBytes(command, call);
            assertThat(allocatedBytes(command, call)).isLessThan(SLACK_BYTES);
        }
    }

    private static Command command(String name) {
        CommandTable table = new CommandTable();
        DataCommands.register(table);
        return table.freeze().find(name);
    }

    /** Each run finds 12345 at the key, with and without an expiry by turns. */
    private static long allocatedBytes(Command command, Call call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Execution execution = call.execution();
        byte[] value = "12345".getBytes(StandardCharsets.US_ASCII);
        long bytes = 0;
        for (int i = 0; i < RUNS; i++) {
            execution.enter(Stripes.ALL);
            call.data().write(call.key(1), value, 0, value.length, i % 2 * 2_000_000L);
            execution.commit();
            execution.exit();
            long before = threads.getCurrentThreadAllocatedBytes();
            execution.enter(Stripes.ALL);
            execution.admit(command.has(CommandFlag.READS_FIRST));
            command.handler().run(call);
            execution.commit();
            execution.exit();
            bytes += threads.getCurrentThreadAllocatedBytes() - before;
            call.reply().rollback(0);
            if (i % 100 == 0) {
                execution.endTurn();
            }
        }
        return bytes;
    }
}
