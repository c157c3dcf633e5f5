package io.ringtail.cluster.execution;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * What is appended to a large value goes to its replicas without the value, wherever they hold that; all of them end
 * with the same.
 */
class PatchedValuesTest {
    private static final int SIZE = 100_000;
    /** Of a value that is not copied while others wait. */
    private static final int LARGE_SIZE = 300_000;
    private static final Key KEY = key("log");

    private final QuorumWorld world = ExecutionLayer.world(3);
    private final Execution execution = executionOf(world.node(1));
    private final ClientState client = new ClientState();
    private String expected = "x".repeat(SIZE);
    private boolean resumed;

    @AfterEach
    void nothingIsLeft() {
        assertThat(world.malformed).isEmpty();
        world.end();
    }

    private void putEverywhere() {
        for (QuorumWorld.Node node : world.nodes) {
            node.put(KEY, hlc(0), expected);
        }
    }

    private void begin() {
        world.node(1).beginTurn();
        assertThat(execution.begin(client)).isTrue();
    }

    /**
     * Begins a command that appends: it looks at the beginning of the value, and is told to wait for its slot and for
     * the others.
     */
    private void fetch() {
        begin();
        resumed = false;
        assertThatThrownBy(() -> execution.view().read(KEY, new Record(), new ValuePart().bytes(0, 9)))
                .isSameAs(Reroute.FETCH.restart());
        assertThat(execution.fetcher().fetch(client, new Key[] {KEY}, 1, KEY.slot(), () -> resumed = true)).isFalse();
    }

    private WriteGroup change(String added) {
        begin();
        byte[] bytes = added.getBytes(StandardCharsets.UTF_8);
        execution.enter(Stripes.ALL);
        try {
            Record read = new Record();
            assertThat(execution.view().read(KEY, read, new ValuePart().bytes(0, 9))).isTrue();
            execution.view().patch(KEY, read, read.wholeValueSize(), bytes, 0, bytes.length);
            expected += added;
            Record now = new Record();
            assertThat(execution.view().read(KEY, now)).isTrue();
            assertThat(new String(now.value(), StandardCharsets.UTF_8)).as("what the command itself reads next").isEqualTo(expected);
            execution.commit();
        } finally {
            execution.exit();
        }
        WriteGroup written = Objects.requireNonNull(client.pending.takeGroup());
        execution.fetcher().release(client);
        return written;
    }

    private WriteGroup append(String added) {
        fetch();
        world.pass(5);
        assertThat(resumed).isTrue();
        return change(added);
    }

    private void isAcknowledged(WriteGroup written) {
        assertThat(written.isDone()).isTrue();
        assertThat(written.failures()).isEmpty();
    }

    private void allHoldIt() {
        Record first = world.node(1).held(KEY);
        for (QuorumWorld.Node node : world.nodes) {
            assertThat(node.holds(KEY)).as("node " + node.id).isEqualTo(expected);
            assertThat(node.heldHlc(KEY)).as("node " + node.id).isEqualTo(first.hlc());
        }
    }

    @Test
    void whoAsksWhetherKeysAreThereBringsNoValues() {
        Key other = key("other");
        for (Key each : new Key[] {KEY, other}) {
            for (QuorumWorld.Node node : world.nodes) {
                node.put(each, hlc(0), expected);
            }
        }
        begin();
        assertThatThrownBy(() -> execution.view().exists(KEY)).isSameAs(Reroute.FETCH.restart());
        assertThat(execution.fetcher().fetch(client, new Key[] {KEY, other}, 2, -1, () -> resumed = true)).isFalse();
        world.pass(5);
        assertThat(resumed).isTrue();
        begin();
        execution.enter(Stripes.ALL);
        for (int i = 0; i < 2; i++) {
            assertThat(client.fetched.entry(i).record().isPart()).isTrue();
            assertThat(execution.view().exists(client.fetched.entry(i).key)).isTrue();
            execution.view().delete(client.fetched.entry(i).key);
            assertThat(execution.view().exists(client.fetched.entry(i).key)).as("named twice").isFalse();
        }
        execution.commit();
        execution.exit();
        execution.fetcher().release(client);
        world.pass(5);
        assertThat(world.node(2).held(other).isTombstone()).isTrue();
    }

    @Test
    void whatIsAppendedGoesToTheReplicasAlone() {
        putEverywhere();
        for (int i = 0; i < 20; i++) {
            WriteGroup written = append("line " + i);
            world.pass(5);
            isAcknowledged(written);
        }
        allHoldIt();
        assertThat(world.sentBytes).as("for 20 lines").isLessThan(SIZE / 10);
    }

    @Test
    void aReplicaThatHoldsAnotherVersionGetsTheWholeValueOnceAndThenPartsAgain() {
        putEverywhere();
        world.node(3).put(KEY, hlc(-1000), "older");
        QuorumWorld.Node behind = world.node(3);
        // It has missed a write that the others have.
        expected = "y".repeat(SIZE);
        world.node(1).put(KEY, hlc(1), expected);
        world.node(2).put(KEY, hlc(1), expected);
        WriteGroup written = append("one");
        world.pass(10);
        isAcknowledged(written);
        assertThat(behind.holds(KEY)).isEqualTo(expected);
        assertThat(world.sentBytes(1, 3)).isGreaterThan(SIZE);
        long before = world.sentBytes;
        append("two");
        world.pass(10);
        allHoldIt();
        assertThat(world.sentBytes - before).isLessThan(SIZE / 10);
    }

    @Test
    void anExpiryThatOnlyOneReplicaHasIsNotLost() {
        putEverywhere();
        fetch();
        world.pass(5);
        // Another node has set it, with a clock that is ahead, and its message to the others is under way.
        Record expiry = new Record().setExpiry(hlc(1000), 99, QuorumWorld.START_MILLIS + 3_600_000);
        world.node(3).put(KEY, expiry);
        change("one");
        world.pass(10);
        world.node(1).put(KEY, expiry);
        world.node(2).put(KEY, expiry);
        allHoldIt();
        for (QuorumWorld.Node node : world.nodes) {
            assertThat(node.held(KEY).expireAtMillis()).as("node " + node.id).isEqualTo(QuorumWorld.START_MILLIS + 3_600_000);
        }
    }

    @Test
    void aReplicaThatDoesNotAnswerIsLeftAHint() {
        putEverywhere();
        fetch();
        world.pass(5);
        world.silence(1, 3);
        world.node(1).openHints();
        WriteGroup written = change("one");
        world.pass(5);
        isAcknowledged(written);
        world.pass(5000);
        assertThat(Objects.requireNonNull(world.node(1).hintStore).bytes()).as("the whole value").isGreaterThan(SIZE);
    }

    @Test
    void whereAReplicaCannotBeReachedTheWholeValueGoes() {
        putEverywhere();
        world.isolate(3);
        WriteGroup written = append("one");
        world.pass(5);
        isAcknowledged(written);
        assertThat(world.node(1).hints).containsExactly("3 log");
        assertThat(world.node(2).holds(KEY)).isEqualTo(expected);
    }

    @Test
    void whereAReplicaSpeaksAnOlderVersionTheWholeValueGoes() {
        world.node(3).newestVersion = ProtocolVersion.PATCHES - 1;
        putEverywhere();
        WriteGroup written = append("one");
        world.pass(5);
        isAcknowledged(written);
        allHoldIt();
        assertThat(world.sentBytes(1, 3)).isGreaterThan(SIZE);
    }

    @Test
    void aWriteThatAnotherEpochMeetsBeginsAnewWithTheWholeValue() {
        putEverywhere();
        fetch();
        world.pass(5);
        for (int i = 2; i <= 3; i++) {
            world.node(i).ring = io.ringtail.cluster.ring.Ring.of(QuorumWorld.topology(3, 2));
        }
        WriteGroup written = change("one");
        world.pass(5);
        assertThat(written.isDone()).isFalse();
        world.node(1).ring = world.node(2).ring;
        world.pass(50);
        isAcknowledged(written);
        allHoldIt();
    }

    @Test
    void aCommandBeginsAgainWhenSomebodyHasWrittenSinceTheVersionWasConfirmed() {
        putEverywhere();
        fetch();
        world.pass(5);
        expected = "z".repeat(SIZE);
        for (QuorumWorld.Node node : world.nodes) {
            node.put(KEY, hlc(3), expected);
        }
        begin();
        assertThatThrownBy(() -> execution.view().read(KEY, new Record(), new ValuePart().bytes(0, 9)))
                .isSameAs(Pause.LATER.restart());
        assertThat(client.findings().retries()).isTrue();
        execution.fetcher().release(client);
        WriteGroup written = append("one");
        world.pass(5);
        isAcknowledged(written);
        allHoldIt();
    }

    /** All nodes, each on its loop, take a write of another key and say so. */
    private void allServeOthers(String name) {
        QuorumWorld.Result written = world.node(2).write(key(name), hlc(5), "value", ConsistencyLevel.ALL);
        world.pass(5);
        assertThat(written.text()).isEqualTo("OK");
    }

    private void begin(String added) {
        fetch();
        world.pass(5);
        assertThat(resumed).isTrue();
        begin();
        byte[] bytes = added.getBytes(StandardCharsets.UTF_8);
        execution.enter(Stripes.ALL);
        try {
            Record read = new Record();
            assertThat(execution.view().read(KEY, read, new ValuePart().bytes(0, 9))).isTrue();
            assertThatThrownBy(() -> execution.view().patch(KEY, read, read.wholeValueSize(), bytes, 0, bytes.length))
                    .isSameAs(Reroute.FETCH.restart());
            execution.commit();
        } finally {
            execution.exit();
        }
        resumed = false;
        execution.fetcher().fetchMissing(client);
        assertThat(client.fetched.copyCount()).isPositive();
    }

    @Test
    void theLoopsServeOthersWhileALargeValueIsCopiedForItsFirstChange() {
        expected = "x".repeat(LARGE_SIZE);
        putEverywhere();
        world.nodes.forEach(node -> node.offloaded = new ArrayList<>());
        begin("one");
        allServeOthers("while the coordinator copies");
        assertThat(resumed).isFalse();
        world.node(1).runOffloaded();
        world.pass(0);
        assertThat(resumed).isTrue();
        WriteGroup written = change("one");
        allServeOthers("while the replicas copy");
        assertThat(written.isDone()).isFalse();
        assertThat(world.node(2).offloaded).hasSize(1);
        world.node(2).runOffloaded();
        world.pass(5);
        isAcknowledged(written);

        // The third is still copying when the next changes come.
        for (String next : new String[] {"two", "three"}) {
            WriteGroup later = append(next);
            world.pass(5);
            isAcknowledged(later);
        }
        assertThat(world.node(3).held(KEY).valueSize()).isEqualTo(LARGE_SIZE);
        assertThat(world.node(3).offloaded).hasSize(1);
        world.node(3).runOffloaded();
        world.pass(5);
        allHoldIt();
        assertThat(world.sentBytes).as("for three lines").isLessThan(LARGE_SIZE / 10);
    }

    @Test
    void aChangeThatHasWaitedForACopyInAnOlderEpochBeginsAnew() {
        expected = "x".repeat(LARGE_SIZE);
        putEverywhere();
        begin("one");
        world.pass(5);
        world.node(2).offloaded = new ArrayList<>();
        world.node(3).offloaded = new ArrayList<>();
        WriteGroup written = change("one");
        world.pass(5);
        for (QuorumWorld.Node node : world.nodes) {
            node.ring = io.ringtail.cluster.ring.Ring.of(QuorumWorld.topology(3, 2));
        }
        world.node(2).runOffloaded();
        world.node(3).runOffloaded();
        world.pass(1);
        assertThat(written.isDone()).isFalse();
        world.pass(50);
        isAcknowledged(written);
        allHoldIt();
    }

    @Test
    void aReplicaTakesNoPartThatDoesNotFitWhatItHolds() {
        putEverywhere();
        byte[] bytes = {'!'};
        MessageWriter message = Calls.begin(new MessageWriter(), MessageType.WRITE).writeLong(1).writeLong(hlc(5)).writeInt(3);
        ValuePatch patch = new ValuePatch().version(hlc(5), 1, 0);
        // Far beyond the end; of another version; of a key that is not there.
        message.writeByte(ReplicaFormat.ENTRY_PATCH).writeKey(KEY).writePatch(patch.base(hlc(0), 99).bytes(ValuePatch.MAX_VALUE_SIZE - 1, bytes, 0, 1));
        message.writeByte(ReplicaFormat.ENTRY_PATCH).writeKey(KEY).writePatch(patch.base(hlc(0), 98).bytes(0, bytes, 0, 1));
        message.writeByte(ReplicaFormat.ENTRY_PATCH).writeKey(key("none")).writePatch(patch.base(hlc(0), 99).bytes(0, bytes, 0, 1));
        world.node(2).receive(world.node(1), message.toByteArray());
        world.pass(5);
        allHoldIt();
        assertThat(world.node(2).holds(key("none"))).isEqualTo("nothing");
    }
}
