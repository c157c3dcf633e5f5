package io.ringtail.cluster.execution;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.collection.CollectionWriter;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hash becomes large on one side of a cut, while the other side changes it as a small one. */
class GrowthTest {
    private static final Keyspace SLOPPY =
            new Keyspace("", Replication.of(3), ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, true);

    private final QuorumWorld world = ExecutionLayer.world(3, SLOPPY);
    private final Key key = QuorumWorld.key("hash");
    private final Map<String, Long> expected = new TreeMap<>();

    @AfterEach
    void nothingIsLeft() {
        world.end();
    }

    /** Runs a command as the server does: again, until it has all that it needs. */
    private void run(int id, Consumer<OpenCollection> command) {
        Execution execution = executionOf(world.node(id));
        ClientState client = new ClientState();
        client.intent.declare(true, false);
        world.node(id).beginTurn();
        execution.begin(client);
        execution.fetcher().fetch(client, new Key[] {key}, 1, key.slot(), () -> {});
        for (int attempts = 0; attempts < 100; attempts++) {
            world.pass(10);
            world.node(id).beginTurn();
            execution.enter(Stripes.ALL);
            try {
                OpenCollection hash = new OpenCollection(execution.view(), execution.elements());
                hash.open(key, CollectionType.HASH);
                command.accept(hash);
                hash.commit();
                execution.commit();
                execution.fetcher().release(client);
                return;
            } catch (Restart e) {
                execution.fetcher().fetchMissing(client);
            } finally {
                execution.exit();
                world.pass(10);
                sync();
            }
        }
        throw new AssertionError("the command does not end");
    }

    /** Nobody else syncs these logs, and writers wait for one that lags. */
    private void sync() {
        try {
            for (QuorumWorld.Node node : world.nodes) {
                node.store.awaitDurable();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void set(int id, String field, long number) {
        byte[] name = bytes(field);
        byte[] value = bytes(Long.toString(number));
        run(id, hash -> hash.put(name, 0, name.length, value, 0, value.length, 0, hash.find(name, 0, name.length)));
        expected.put(field, number);
    }

    private void add(int id, String field, long delta) {
        byte[] name = bytes(field);
        run(id, hash -> hash.add(name, 0, name.length, delta, hash.find(name, 0, name.length)));
        expected.merge(field, delta, Long::sum);
    }

    private void remove(int id, String field) {
        byte[] name = bytes(field);
        run(id, hash -> {
            if (hash.find(name, 0, name.length)) {
                hash.remove(name, 0, name.length);
            }
        });
        expected.remove(field);
    }

    /** Changes that leave the same in any order. */
    private void change(int id, Random random) {
        switch (random.nextInt(4)) {
            case 0 -> remove(id, "plain" + random.nextInt(5));
            case 1 -> set(id, "new" + random.nextInt(3), 7);
            default -> add(id, "sum" + random.nextInt(6), random.nextInt(20) - 10);
        }
    }

    private void check(int id) {
        run(id, hash -> {
            Map<String, Long> found = new TreeMap<>();
            hash.forEach((name, nameOffset, nameSize, value, offset, size) -> found.put(
                    new String(name, nameOffset, nameSize, StandardCharsets.UTF_8),
                    Long.valueOf(new String(value, offset, size, StandardCharsets.UTF_8))));
            assertThat(found).isEqualTo(expected);
            assertThat(hash.size()).isEqualTo(expected.size());
        });
    }

    private void repair() {
        for (QuorumWorld.Node from : world.nodes) {
            try (StoreSession session = from.store.session(); RecordCursor all = session.scan(0, -1)) {
                while (all.next()) {
                    world.nodes.stream().filter(to -> to != from).forEach(to -> to.put(all.key(), all.record()));
                }
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void theChangesOfBothSidesCount(long seed) {
        Random random = new Random(seed);
        world.nodes.forEach(node -> node.spokenByAll = ProtocolVersion.ELEMENTS);
        for (int i = 0; i < 5; i++) {
            set(1 + random.nextInt(3), "plain" + i, i);
        }
        set(1, "sum0", 100);
        set(2, "sum1", 200);
        add(3, "sum2", 300);
        add(1, "sum3", 400);
        world.isolate(3);
        set(1, "long".repeat(CollectionWriter.HELD_BYTES_MAX), 1);
        for (int i = 0; i < 30; i++) {
            change(1 + random.nextInt(3), random);
        }
        assertThat(world.node(3).held(key).hasElementsOutside()).isFalse();
        world.heal();
        repair();
        for (int i = 0; i < 12; i++) {
            check(1 + random.nextInt(3));
            change(1 + random.nextInt(3), random);
        }
        assertThat(new ShownElements().of(world.node(3).held(key), world.millis()).count()).as("in the header")
                .isZero();
    }
}
