package io.ringtail.cluster.execution;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Parts of a value are changed by way of all nodes, beside writes of the whole, new expiries and flushes, over links
 * that are slow or silent: two replicas that hold one version hold the same bytes. That is what reads, which compare
 * versions only, rely on.
 */
class PatchedValuesPropertyTest {
    private static final int SEEDS = 40;
    private static final int STEPS = 60;
    private static final int SIZE = 6_000;
    private static final Key KEY = key("log");

    @Test
    void replicasOfOneVersionHoldTheSameValue() {
        int patched = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            patched += run(seed);
        }
        assertThat(patched).as("commands that changed a part").isGreaterThan(SEEDS * STEPS / 10);
    }

    private static int run(int seed) {
        Random random = new Random(seed);
        QuorumWorld world = ExecutionLayer.world(3);
        int patched = 0;
        for (QuorumWorld.Node node : world.nodes) {
            node.put(KEY, QuorumWorld.hlc(0), "x".repeat(SIZE));
        }
        for (int step = 0; step < STEPS; step++) {
            QuorumWorld.Node node = world.node(1 + random.nextInt(3));
            int other = 1 + random.nextInt(3);
            switch (random.nextInt(12)) {
                case 0 -> node.write(KEY, node.clock.nowHlc() + 1, Integer.toString(step).repeat(SIZE / 2));
                case 1 -> node.write(KEY, new Record().setExpiry(node.clock.nowHlc() + 1, node.store.actor(), QuorumWorld.START_MILLIS + 1_000_000 + step), null);
                case 2 -> node.flush();
                case 3 -> world.slow((int) node.id, other, random.nextInt(20));
                case 4 -> world.silence((int) node.id, other);
                case 5 -> world.heal();
                default -> patched += change(world, node, random) ? 1 : 0;
            }
            world.pass(random.nextInt(4));
            check(world, seed, step);
        }
        world.heal();
        world.pass(10_000);
        check(world, seed, STEPS);
        assertThat(world.malformed).as("seed " + seed).isEmpty();
        world.end();
        return patched;
    }

    /** As {@code SETRANGE} would, somewhere in the value or at its end. */
    private static boolean change(QuorumWorld world, QuorumWorld.Node node, Random random) {
        ClientState client = new ClientState();
        Execution execution = executionOf(node);
        boolean[] resumed = new boolean[1];
        begin(node, client);
        try {
            boolean ignored = execution.view().read(KEY, new Record(), new ValuePart().bytes(0, 9));
        } catch (Restart e) {
            // It is fetched.
        }
        resumed[0] = execution.fetcher().fetch(client, new Key[] {KEY}, 1, KEY.slot(), () -> resumed[0] = true);
        world.pass(random.nextInt(30));
        if (!resumed[0]) {
            execution.abandon(client);
            return false;
        }
        begin(node, client);
        execution.enter(Stripes.ALL);
        try {
            Record read = new Record();
            if (!execution.view().read(KEY, read, new ValuePart().bytes(0, 9))) {
                return false;
            }
            byte[] bytes = Long.toString(random.nextLong()).getBytes(StandardCharsets.US_ASCII);
            int size = read.wholeValueSize();
            execution.view().patch(
                    KEY, read, random.nextBoolean() ? size : random.nextInt(size), bytes, 0, bytes.length);
            return true;
        } catch (Restart | QuorumException e) {
            return false;
        } finally {
            execution.exit();
            execution.fetcher().release(client);
        }
    }

    private static void begin(QuorumWorld.Node node, ClientState client) {
        node.beginTurn();
        assertThat(executionOf(node).begin(client)).isTrue();
    }

    private static void check(QuorumWorld world, int seed, int step) {
        Map<String, String> values = new HashMap<>();
        for (QuorumWorld.Node node : world.nodes) {
            Record held = node.held(KEY);
            if (held.hasValue()) {
                String version = held.hlc() + " of " + held.actor();
                String value = new String(held.value(), StandardCharsets.UTF_8);
                String before = values.putIfAbsent(version, value);
                assertThat(before == null || before.equals(value)).as("seed %d, step %d, node %d: version %s", seed, step, node.id, version).isTrue();
            }
        }
    }
}
