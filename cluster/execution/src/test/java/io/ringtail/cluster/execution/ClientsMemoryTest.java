package io.ringtail.cluster.execution;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What commands of a cluster's clients read and write is part of what all clients may occupy. */
class ClientsMemoryTest {
    private static final int MANY = 200_000;
    private static final int LARGE_BYTES = 3 << 20;

    private final QuorumWorld world = ExecutionLayer.world(3);
    private final Execution execution = executionOf(world.node(1));
    /** That of all worlds, which has no bound to speak of: most of it is taken here, and given back. */
    private final MemoryBudget memory = world.node(1).quorums.memory();
    private final ClientState client = new ClientState();
    private final List<String> resumed = new ArrayList<>();

    @AfterEach
    void nothingIsLeft() {
        world.end();
        memory.add(-memory.occupiedBytes());
    }

    private void begin() {
        world.node(1).beginTurn();
        assertThat(execution.begin(client)).isTrue();
    }

    /** Has so many bytes be left for all clients. */
    private void leave(long bytes) {
        memory.add(memory.limitBytes() - bytes - memory.occupiedBytes());
    }

    /** Whether there is nothing to wait for. */
    private boolean fetch(Key... keys) {
        begin();
        return execution.fetcher().fetch(client, keys, keys.length, -1, () -> resumed.add("resumed"));
    }

    @Test
    void aCommandThatReadsMoreKeysThanThereIsMemoryForIsRefusedByName() {
        Key[] keys = new Key[MANY];
        Arrays.fill(keys, key("a"));
        leave(1 << 20);
        assertThatThrownBy(() -> fetch(keys)).hasMessageStartingWith("OOM ")
                .hasMessageContaining("all clients together");
        assertThat(world.sent).isEmpty();
        execution.fetcher().release(client);
    }

    @Test
    void whatManyKeysTakeIsGivenBack() {
        Key[] keys = new Key[2_000];
        Arrays.fill(keys, key("a"));
        assertThat(fetch(keys)).isFalse();
        assertThat(memory.occupiedBytes()).isGreaterThan(100 * keys.length);
        world.pass(5);
        assertThat(resumed).hasSize(1);
        begin();
        execution.fetcher().release(client);
        world.pass(5);
        assertThat(memory.occupiedBytes()).isZero();
    }

    @Test
    void aLargeValueIsReadOnceOthersHaveGivenMemoryBack() {
        for (QuorumWorld.Node node : world.nodes) {
            node.put(key("large"), hlc(0), "x".repeat(LARGE_BYTES));
        }
        leave(1 << 20);
        assertThat(fetch(key("large"))).isFalse();
        world.pass(100);
        assertThat(resumed).isEmpty();
        leave(2 * LARGE_BYTES);
        world.pass(100);
        assertThat(resumed).hasSize(1);
        begin();
        Record found = new Record();
        assertThat(execution.view().read(key("large"), found)).isTrue();
        assertThat(found.valueSize()).isEqualTo(LARGE_BYTES);
        execution.fetcher().release(client);
    }

    @Test
    void aLargeValueThatFindsNoMemoryIsRefusedByName() {
        for (QuorumWorld.Node node : world.nodes) {
            node.put(key("large"), hlc(0), "x".repeat(LARGE_BYTES));
        }
        leave(1 << 20);
        assertThat(fetch(key("large"))).isFalse();
        world.pass(10_000);
        assertThat(resumed).hasSize(1);
        begin();
        assertThatThrownBy(() -> execution.view().read(key("large"), new Record()))
                .isInstanceOf(QuorumException.class)
                .hasMessageStartingWith("OOM ");
        execution.fetcher().release(client);
    }

    @Test
    void aCommandThatWritesMoreKeysThanThereIsMemoryForIsRefusedBeforeItsFirstWrite() {
        leave(1 << 20);
        begin();
        execution.enter(Stripes.ALL);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < MANY; i++) {
                        execution.view().delete(key("a"));
                    }
                })
                .isInstanceOf(QuorumException.class)
                .hasMessageStartingWith("OOM ");
        execution.exit();
        world.pass(5);
        assertThat(world.sent).isEmpty();
        execution.fetcher().release(client);
    }
}
