package io.ringtail.server.psync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import io.ringtail.server.changes.KeyState;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestingKeysTest {

    private final RestingKeys resting = new RestingKeys();

    private static KeyState large(int name) {
        return new KeyState(new Key().set(0, new byte[] {(byte) name}), "list", 0, 1, List.of(), 0);
    }

    @Test
    void aKeyRestsNineTimesAsLongAsItsCopyHasTaken() {
        resting.sent(large(1), 100, 110);
        KeyState changed = large(1);

        assertThat(resting.defers(changed, 120)).isTrue();
        assertThat(resting.defers(large(2), 120)).isFalse();
        assertThat(resting.wake(199)).isEmpty();
        assertThat(resting.wake(200)).containsExactly(changed);
        assertThat(resting.defers(changed, 200)).isFalse();
    }

    @Test
    void aFollowerIsBehindFromTheFirstChangeThatWaits() {
        resting.sent(large(1), 100, 110);
        assertThat(resting.coveredNanos(115)).isEqualTo(115);

        var _ = resting.defers(large(1), 120);
        var _ = resting.defers(large(1), 130);
        assertThat(resting.coveredNanos(140)).isEqualTo(120);

        resting.forget(large(1));
        assertThat(resting.coveredNanos(140)).isEqualTo(140);
        assertThat(resting.wake(200)).isEmpty();
    }
}
