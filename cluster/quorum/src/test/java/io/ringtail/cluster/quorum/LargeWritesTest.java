package io.ringtail.cluster.quorum;

import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.MergeListener;
import io.ringtail.engine.record.Key;
import org.junit.jupiter.api.Test;

/** Values that are large enough for a message of their own. */
class LargeWritesTest {
    private static final String LARGE = "x".repeat(2 << 20);

    @Test
    void allReplicasGetThemBetweenWhatWasWrittenBeforeAndAfter() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            Key key = QuorumWorld.key("a");
            QuorumWorld.Node node = world.node(1);
            node.write(key, hlc(1), "before");
            QuorumWorld.Result large = node.write(key, hlc(2), LARGE);
            QuorumWorld.Result after = node.write(QuorumWorld.key("b"), hlc(3), "after");
            world.pass(10);
            assertThat(large.text()).isEqualTo("OK");
            assertThat(after.text()).isEqualTo("OK");
            for (QuorumWorld.Node each : world.nodes) {
                assertThat(each.holds(key)).isEqualTo(LARGE);
                assertThat(each.holds(QuorumWorld.key("b"))).isEqualTo("after");
            }
        }
    }

    @Test
    void aNodeThatStandsInGetsThemToo() {
        Keyspace sloppy = new Keyspace("", 3, ConsistencyLevel.QUORUM, ConsistencyLevel.ALL, true);
        try (QuorumWorld world = new QuorumWorld(5, sloppy)) {
            Key key = world.keyOf("k", 1, 2, 3, 4);
            world.isolate(3);
            world.node(1).write(key, hlc(1), LARGE);
            world.pass(10);
            assertThat(world.node(2).holds(key)).isEqualTo(LARGE);
            assertThat(world.node(4).holds(key)).isEqualTo(LARGE);
        }
    }

    @Test
    void theyWaitWhileOthersFillTheLinks() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            Key key = QuorumWorld.key("a");
            world.full.add("1>2");
            world.full.add("1>3");
            QuorumWorld.Result result = world.node(1).write(key, hlc(1), LARGE);
            world.pass(100);
            assertThat(world.node(2).holds(key)).isEqualTo("nothing");
            world.full.clear();
            world.pass(100);
            assertThat(result.text()).isEqualTo("OK");
            assertThat(world.node(3).holds(key)).isEqualTo(LARGE);
        }
    }

    @Test
    void theyWaitForMemoryAsForALink() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            Key key = QuorumWorld.key("a");
            world.memoryBytes = 1 << 20;
            QuorumWorld.Result result = world.node(1).write(key, hlc(1), LARGE);
            world.pass(100);
            assertThat(world.node(2).holds(key)).isEqualTo("nothing");
            world.memoryBytes = Integer.MAX_VALUE;
            world.pass(100);
            assertThat(result.text()).isEqualTo("OK");
            assertThat(world.node(3).holds(key)).isEqualTo(LARGE);
        }
    }

    @Test
    void clientsAreToldOfThoseThatNeverFindMemory() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            Key key = QuorumWorld.key("a");
            world.memoryBytes = 1 << 20;
            QuorumWorld.Result written = world.node(1).write(key, hlc(1), LARGE);
            world.pass(20_000);
            assertThat(written.text()).startsWith("TIMEOUT the outcome of this write is unknown");
            // The value is to be brought to those who lack it before it is shown.
            QuorumWorld.Result read = world.node(1).read(key);
            world.pass(20_000);
            assertThat(read.text()).startsWith("TIMEOUT");
            assertThat(world.node(1).quorums.pendingWrites()).isZero();
        }
    }

    @Test
    void aReadIsAnsweredThoughThisNodeHasNoMemoryForWhatItLacks() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            Key key = QuorumWorld.key("a");
            world.node(2).put(key, hlc(1), LARGE);
            world.node(3).put(key, hlc(1), LARGE);
            world.node(1).store.mergeListener(new MergeListener() {
                @Override
                public void merged(long token) {
                    throw new OutOfMemoryError("on purpose");
                }

                @Override
                public void cleared(int database) {}
            });
            QuorumWorld.Result read = world.node(1).read(key);
            world.pass(20_000);
            assertThat(read.text()).isEqualTo(LARGE);
            assertThat(world.node(1).quorums.pendingWrites()).isZero();
            assertThat(world.node(1).quorums.pendingWriteBytes()).isZero();
        }
    }
}
