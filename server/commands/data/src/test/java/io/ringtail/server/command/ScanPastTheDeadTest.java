package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.server.command.data.ScanCursor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Scans over a store that holds far more deleted keys and members than live ones: a call passes a bounded number of
 * them and answers what it has found.
 */
class ScanPastTheDeadTest {
    private static final int DELETED = 20_000;
    private static final int LIVE = 60;

    private Store store;
    private Execution execution;
    private CommandTester tester;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store")).withFileSystem(new SimulatedFileSystem()).withSizes(32 << 20, 1 << 20, 1 << 20, 32 << 20),
                StoreListener.NONE);
        execution = Execution.alone(new LocalCoordinator(store, System::currentTimeMillis), true);
        tester = new CommandTester(execution);
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        store.close();
    }

    private String ask(String line) {
        return tester.run(line);
    }

    /** Runs a scan to its end; how many calls it took. */
    private int scan(String before, String after, List<String> into) {
        String cursor = "0";
        int calls = 0;
        do {
            String reply = ask(before + " " + cursor + " " + after);
            String[] parts = reply.replaceAll("[\\[\\]\"]", "").trim().split(" +");
            into.addAll(List.of(parts).subList(1, parts.length));
            cursor = parts[0];
            assertThat(Long.parseLong(cursor)).isBetween(0L, ScanCursor.MAX);
            assertThat(++calls).isLessThan(DELETED);
        } while (!cursor.equals("0"));
        return calls;
    }

    @Test
    void keysAreFoundOnceAndNoCallPassesAllThatWereDeleted() {
        List<String> live = new ArrayList<>();
        for (int i = 0; i < DELETED; i++) {
            ask("SET gone" + i + " v");
            ask("DEL gone" + i);
        }
        for (int i = 0; i < LIVE; i++) {
            ask("SET live" + i + " v");
            live.add("live" + i);
        }
        List<String> found = new ArrayList<>();
        assertThat(scan("SCAN", "COUNT 1000", found)).isGreaterThan(1);
        assertThat(found).containsExactlyInAnyOrderElementsOf(live);
        assertThat(live).contains(ask("RANDOMKEY").replace("\"", ""));
        live.forEach(key -> ask("DEL " + key));
        assertThat(ask("RANDOMKEY")).isEqualTo("nil");
    }

    @Test
    void membersAreFoundOnceAndNoCallPassesAllThatWereRemoved() {
        List<String> live = new ArrayList<>();
        // More than a header holds: members have records of their own.
        for (int i = 0; i < LIVE + 200; i++) {
            ask("SADD set live" + i);
            live.add("live" + i);
        }
        for (int i = 0; i < DELETED; i++) {
            ask("SADD set gone" + i);
            ask("SREM set gone" + i);
        }
        List<String> found = new ArrayList<>();
        assertThat(scan("SSCAN set", "COUNT 1000", found)).isGreaterThan(1);
        assertThat(found).containsExactlyInAnyOrderElementsOf(live);
    }
}
