package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command on a large value reads and writes what it looks at or changes, and not the value. */
class PartOfValueTest {
    private static final int VALUE_BYTES = 2 << 20;
    /** What is read and written at least: a stretch around what was asked for. */
    private static final int PART_BYTES_MAX = 64 << 10;

    private Store store;
    private Execution execution;
    private CommandTester tester;
    private long mostBytes;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store"))
                        .withFileSystem(new SimulatedFileSystem())
                        .withSizes(32 << 20, 1 << 20, 1 << 20, 32 << 20),
                StoreListener.NONE);
        execution = Execution.alone(new LocalCoordinator(store, System::currentTimeMillis), true);
        MemoryStore.intercept(
                execution,
                MemoryStore.around(Source.class, this::count), MemoryStore.around(Commit.class, this::count));
        tester = new CommandTester(execution);
        assertThat(ask("SET large " + "x".repeat(VALUE_BYTES))).isEqualTo("OK");
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        store.close();
    }

    private Object count(String method, Object[] arguments, Callable<Object> original) throws Exception {
        Object answer = original.call();
        long bytes = switch (method) {
            case "read", "write" -> ((Record) arguments[1]).valueSize();
            case "patch" -> ((ValuePatch) arguments[1]).size();
            default -> 0;
        };
        mostBytes = Math.max(mostBytes, bytes);
        return answer;
    }

    private String ask(String line) {
        return tester.run(line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXISTS large", "TOUCH large", "TYPE large", "STRLEN large", "TTL large", "EXPIRE large 100",
                "PERSIST large", "OBJECT ENCODING large", "GETBIT large 8000000", "GETRANGE large 1000000 1000009",
                "SUBSTR large -10 -1", "BITFIELD large GET u8 8000000", "BITCOUNT large 1000 2000",
                "BITPOS large 1 1000000", "SETBIT large 8000000 1",
                "SETRANGE large 1000000 abc", "APPEND large abc", "BITFIELD large SET u8 8000000 1", "SETNX large v",
                "SET large v", "SET large v XX", "SET large v NX", "SETEX large 100 v", "DEL large", "UNLINK large"
            })
    void noMoreOfALargeValueIsTouchedThanACommandNeeds(String line) {
        mostBytes = 0;
        assertThat(ask(line)).doesNotContain("ERR");
        assertThat(mostBytes).isLessThanOrEqualTo(PART_BYTES_MAX);
    }
}
