package io.ringtail.server.command;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a node alone has written while its clock was an hour ahead can be changed and deleted at once when the clock has
 * been set right.
 */
class ClockSetBackTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private long nowMillis = 1_700_000_000_000L;
    private boolean keepsSiblings;
    private Store store;
    private Execution execution;
    private CommandTester tester;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store")).withFileSystem(files).withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20), StoreListener.NONE);
        NodeClock clock = new NodeClock(() -> nowMillis, store.maxHlc(), NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());
        execution = Execution.alone(
                new LocalCoordinator(store, () -> nowMillis, clock, key -> keepsSiblings, Set.of(), 128), true);
        tester = new CommandTester(execution);
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        store.close();
    }

    private void expect(String... linesAndReplies) {
        for (int i = 0; i < linesAndReplies.length; i += 2) {
            tester.expect(linesAndReplies[i], linesAndReplies[i + 1]);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void everythingCanBeChangedAtOnce(boolean siblings, boolean restarts) throws IOException {
        keepsSiblings = siblings;
        nowMillis += HOUR_MILLIS;
        expect(
                "SET string old", "OK",
                "SET deleted old", "OK",
                "DEL deleted", ":1",
                "INCR counter", ":1",
                "SADD set a b", ":2",
                "SADD popped a", ":1",
                "SADD gone a", ":1",
                "DEL gone", ":1",
                "SADD ends a", ":1",
                "EXPIRE ends 5000", ":1",
                "SET ending v EX 5000", "OK");
        tester.database = 1;
        expect("SADD set a", ":1", "SET string old", "OK", "FLUSHDB", "OK");
        tester.database = 0;
        nowMillis -= HOUR_MILLIS;
        if (restarts) {
            close();
            open();
        }
        expect(
                "SET string new", "OK",
                "GET string", "\"new\"",
                "DEL string", ":1",
                "EXISTS string", ":0",
                "SET deleted new", "OK",
                "GET deleted", "\"new\"",
                "INCR counter", ":2",
                "DECRBY counter 5", ":-3",
                "SADD set c", ":1",
                "SREM set a b", ":2",
                "SMEMBERS set", "[\"c\"]",
                "DEL set", ":1",
                "SADD set d", ":1",
                "SMEMBERS set", "[\"d\"]",
                "SPOP popped", "\"a\"",
                "EXISTS popped", ":0",
                "SADD gone b", ":1",
                "SMEMBERS gone", "[\"b\"]",
                "PERSIST ends", ":1",
                "TTL ends", ":-1",
                "EXPIRE ending 10", ":1",
                "EXPIRE ends 10", ":1",
                "TTL ends", ":10");
        tester.database = 1;
        expect(
                "SADD set b", ":1",
                "SMEMBERS set", "[\"b\"]",
                "SET string new", "OK",
                "GET string", "\"new\"",
                "FLUSHDB", "OK",
                "EXISTS set string", ":0",
                "SADD set c", ":1",
                "SCARD set", ":1");
        tester.database = 0;
        nowMillis += 10_000;
        expect("EXISTS ends ending", ":0", "SADD ends b", ":1", "SMEMBERS ends", "[\"b\"]", "TTL ends", ":-1");
    }
}
