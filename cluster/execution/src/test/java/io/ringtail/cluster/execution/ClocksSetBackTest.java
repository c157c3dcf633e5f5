package io.ringtail.cluster.execution;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A cluster whose clocks were all an hour ahead, and have been set right: it goes on at once. */
class ClocksSetBackTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final byte[] OLD = {'o'};
    private static final byte[] NEW = {'n'};

    private final QuorumWorld world = ExecutionLayer.world(3);
    private final Key set = key("set");
    private final ClientState client = new ClientState();

    @AfterEach
    void nothingIsLeft() {
        world.end();
    }

    private void clocksOffBy(long millis) {
        for (QuorumWorld.Node node : world.nodes) {
            node.clockOffMillis = millis;
            node.clock.confirm(0);
        }
    }

    private Key member(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return MemberKeys.set(new Key(), set, Record.TYPE_SET, bytes, 0, bytes.length);
    }

    /** Runs a change under the lock of a slot, when its keys have been read. */
    private void change(QuorumWorld.Node node, Runnable change, Key... keys) {
        node.beginTurn();
        executionOf(node).begin(client);
        if (!executionOf(node).fetcher().fetch(client, keys, keys.length, keys[0].slot(), () -> {})) {
            world.pass(50);
        }
        node.beginTurn();
        executionOf(node).enter(Stripes.ALL);
        try {
            change.run();
            executionOf(node).commit();
        } finally {
            executionOf(node).exit();
            executionOf(node).fetcher().release(client);
        }
        world.pass(50);
    }

    private void add(QuorumWorld.Node node, String name) {
        Key[] members = {member(name)};
        change(node, () -> {
            boolean begins = !executionOf(node).view().readRecord(set, new Record());
            executionOf(node).elements().change(set, null, SetChanges.of(true, members), begins);
        }, set, members[0]);
    }

    private void write(QuorumWorld.Node node, byte[] value) {
        change(node, () -> executionOf(node).view().write(key("string"), value, 0, 1, 0), key("string"));
    }

    private void clear(QuorumWorld.Node node) {
        node.beginTurn();
        executionOf(node).begin(client);
        executionOf(node).enter(Stripes.ALL);
        executionOf(node).view().clearDatabase(0);
        executionOf(node).commit();
        executionOf(node).exit();
        world.pass(50);
    }

    private void assertHeld(String memberName, byte[] value) {
        for (QuorumWorld.Node node : world.nodes) {
            Record header = node.held(set);
            assertThat(header.hasMember(node.held(member(memberName)), world.millis())).as(memberName + " at node " + node.id).isTrue();
            assertThat(node.held(key("string")).value()).as("string at node " + node.id).isEqualTo(value);
        }
    }

    @Test
    void everythingCanBeChangedAtOnce() {
        clocksOffBy(HOUR_MILLIS);
        add(world.node(1), "a");
        write(world.node(1), OLD);
        assertHeld("a", OLD);
        clocksOffBy(0);
        add(world.node(1), "b");
        write(world.node(2), NEW);
        assertHeld("b", NEW);
        change(world.node(3), () -> executionOf(world.node(3)).view().delete(set, null), set);
        assertThat(world.node(1).held(set).isLive(world.millis())).isFalse();
    }

    @Test
    void whatIsWrittenAfterAClearingIsThere() {
        clocksOffBy(HOUR_MILLIS);
        write(world.node(1), OLD);
        clear(world.node(1));
        clocksOffBy(0);
        add(world.node(2), "a");
        write(world.node(3), NEW);
        assertHeld("a", NEW);
        clear(world.node(2));
        add(world.node(1), "b");
        write(world.node(1), NEW);
        assertHeld("b", NEW);
    }
}
