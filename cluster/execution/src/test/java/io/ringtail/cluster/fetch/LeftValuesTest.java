package io.ringtail.cluster.fetch;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.ExecutionLayer;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that is no replica of large values finds out what is there without fetching them. */
class LeftValuesTest {
    private static final String VALUE = "x".repeat(100_000);

    private final QuorumWorld world = ExecutionLayer.world(5);
    private final Execution execution = executionOf(world.node(1));
    private final ClientState client = new ClientState();
    private final Key first = world.keyOf("first", 2, 3, 4);
    private final Key second = world.keyOf("second", 3, 4, 5);
    private boolean resumed;

    @AfterEach
    void nothingIsLeft() {
        assertThat(world.malformed).isEmpty();
        world.end();
    }

    private static Record value(long hlc, String value, long expireAtMillis) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return new Record().setValue(hlc, 9, expireAtMillis, bytes, 0, bytes.length);
    }

    private void put(Key key, Record record, int... nodes) {
        for (int node : nodes) {
            world.node(node).put(key, record);
        }
    }

    private void begin(boolean isAwaited) {
        world.node(1).beginTurn();
        assertThat(execution.begin(client)).isTrue();
        if (isAwaited) {
            client.place();
        } else {
            client.unplace();
        }
    }

    /** Has a command that asks whether keys are there wait for that. */
    private void fetch(Key... keys) {
        begin(false);
        assertThatThrownBy(() -> execution.view().exists(keys[0])).isSameAs(Reroute.FETCH.restart());
        await(keys);
    }

    private void await(Key... keys) {
        resumed = false;
        assertThat(execution.fetcher().fetch(client, keys, keys.length, -1, () -> resumed = true))
                .isFalse();
        world.pass(20);
        assertThat(resumed).isTrue();
        begin(true);
    }

    @Test
    void deletesWithoutFetching() {
        put(first, value(hlc(0), VALUE, 0), 2, 3, 4);
        put(second, value(hlc(0), VALUE, QuorumWorld.START_MILLIS + 1000), 3, 4, 5);
        Key ended = world.keyOf("ended", 2, 3, 4);
        put(ended, value(hlc(0), VALUE, QuorumWorld.START_MILLIS - 1000), 2, 3, 4);
        fetch(first, second, ended);
        assertThat(execution.view().exists(first)).isTrue();
        assertThat(execution.view().exists(second)).isTrue();
        assertThat(execution.view().exists(ended)).isFalse();
        Record record = new Record();
        assertThat(execution.view().read(first, record, ValuePart.NONE)).isTrue();
        assertThat(record.wholeValueSize()).isEqualTo(VALUE.length());
        execution.enter(Stripes.ALL);
        execution.view().delete(first);
        assertThat(execution.view().exists(first)).as("named twice").isFalse();
        execution.commit();
        execution.exit();
        execution.fetcher().release(client);
        world.pass(5);
        assertThat(world.node(3).held(first).isTombstone()).isTrue();
        assertThat(world.sentBytes).isLessThan(VALUE.length() / 10);
    }

    @Test
    void aReplicaThatIsBehindCostsNoValueEither() {
        put(first, value(hlc(0), VALUE, 0), 2, 3, 4);
        for (int behind = 2; behind <= 4; behind++) {
            Key key = world.keyOf("behind" + behind, 2, 3, 4);
            put(key, value(hlc(-5), "older", 0), behind);
            for (int node = 2; node <= 4; node++) {
                if (node != behind) {
                    put(key, value(hlc(0), VALUE, 0), node);
                }
            }
            fetch(key);
            Record record = new Record();
            assertThat(execution.view().read(key, record, ValuePart.NONE)).isTrue();
            assertThat(record.wholeValueSize()).as("behind is " + behind).isEqualTo(VALUE.length());
            execution.fetcher().release(client);
        }
        assertThat(world.sentBytes).isLessThan(VALUE.length() / 10);
    }

    @Test
    void aValueThatOnlyOneReplicaHoldsIsBroughtToOthersBeforeItIsToldOf() {
        put(first, value(hlc(0), VALUE, 0), 3);
        world.isolate(4);
        fetch(first);
        assertThat(execution.view().exists(first)).isTrue();
        execution.fetcher().release(client);
        assertThat(world.node(2).holds(first)).isEqualTo(VALUE);
    }

    @Test
    void whoWantsTheValueAfterAllGetsIt() {
        put(first, value(hlc(0), VALUE, 0), 2, 3, 4);
        fetch(first);
        Record record = new Record();
        assertThatThrownBy(() -> execution.view().read(first, record))
                .as("the same command begins again")
                .isSameAs(Pause.LATER.restart());
        begin(false);
        assertThatThrownBy(() -> execution.view().read(first, record))
                .as("the next one waits")
                .isSameAs(Reroute.FETCH.restart());
        execution.fetcher().release(client);
        await(first);
        assertThat(execution.view().read(first, record)).isTrue();
        assertThat(new String(record.value(), StandardCharsets.UTF_8)).isEqualTo(VALUE);
        execution.fetcher().release(client);
    }

    @Test
    void smallValuesComeAtOnce() {
        put(first, value(hlc(0), "small", 0), 2, 3, 4);
        fetch(first);
        Record record = new Record();
        assertThat(execution.view().read(first, record)).isTrue();
        assertThat(new String(record.value(), StandardCharsets.UTF_8)).isEqualTo("small");
        execution.fetcher().release(client);
    }
}
