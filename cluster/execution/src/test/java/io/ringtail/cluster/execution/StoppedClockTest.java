package io.ringtail.cluster.execution;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A command takes a minute, and its key would expire after the first second. */
final class StoppedClockTest {
    private static final byte[] VALUE = {'v'};

    private final Key key = key("key");
    private final ClientState slowClient = new ClientState();
    private final Store store;
    private final Execution slow;
    private final Execution other;
    private long nowMillis = 1_700_000_000_000L;

    StoppedClockTest() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withoutThreads()
                .withFileSystem(new SimulatedFileSystem())
                .withSources(new StoreSources(() -> nowMillis, () -> 0, new SplittableRandom(1)::nextLong))
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        store = Store.open(options, StoreListener.NONE);
        LocalCoordinator node = new LocalCoordinator(store, () -> nowMillis);
        slow = Execution.alone(node, true);
        other = Execution.alone(node, true);
        set(key, nowMillis + 1000);
        store.flush();
    }

    @AfterEach
    void close() throws IOException {
        slow.close();
        other.close();
        store.close();
    }

    private static Key key(String name) {
        return new Key().set(0, name.getBytes(US_ASCII));
    }

    private void set(Key of, long endMillis) {
        other.enter(Stripes.ALL);
        other.view().write(of, VALUE, 0, 1, endMillis);
        other.commit();
        other.exit();
        other.endTurn();
    }

    private boolean exists() {
        try {
            return other.view().exists(key);
        } finally {
            other.endTurn();
        }
    }

    /** Runs a part of the suspended command. */
    private void step(Runnable part) {
        slowClient.findings().note(Finding.IN_BACKGROUND);
        slow.begin(slowClient);
        slow.enter(Stripes.ALL);
        try {
            slow.guardKeys();
            slow.admit(false);
            part.run();
            slow.overlay.keep(Savepoint.COMMAND);
        } finally {
            slow.exit();
            slow.endTurn();
        }
    }

    private void passMinute() throws IOException {
        nowMillis += 60_000;
        set(key("unrelated"), 0);
        store.flush();
        store.compact();
    }

    @Test
    void anExpiryThatIsPutOffLateSurvivesCompactionBeforeAndAfterTheCommit() throws IOException {
        step(() -> assertThat(slow.view().exists(key)).isTrue());
        passMinute();
        assertThatThrownBy(this::exists).isInstanceOf(Restart.class);
        step(() -> {
            slow.view().expire(key, nowMillis + 1000);
            slow.view().expire(key, 0);
            slow.commit();
        });
        store.compact();
        assertThat(exists()).isTrue();
        passMinute();
        assertThat(exists()).isTrue();
    }

    @Test
    void aCommandThatStaysInTheExclusiveSectionKeepsItsKeyToo() throws IOException {
        slow.enter(Stripes.ALL);
        slow.view().expire(key, 0);
        nowMillis += 60_000;
        store.compact();
        slow.commit();
        slow.exit();
        assertThat(exists()).isTrue();
    }

    @Test
    void theKeyExpiresAndIsDroppedWhenTheCommandIsGivenUp() throws IOException {
        step(() -> slow.view().expire(key, 0));
        passMinute();
        long tableCount = store.statistics().tableCount();
        slow.abandon(slowClient);
        assertThat(exists()).isFalse();
        store.compact();
        assertThat(store.statistics().tableCount()).isLessThan(tableCount);
    }

    @Test
    void aJobThatHasStartedAgainTwiceKeepsKeysThatItHasNotTouched() throws IOException {
        assertThat(List.of(
                        slowClient.findings().retries(), slowClient.findings().retries()))
                .containsOnly(true);
        step(() -> {});
        passMinute();
        assertThatThrownBy(this::exists).isInstanceOf(Restart.class);
        step(() -> assertThat(slow.view().exists(key)).isTrue());
    }
}
