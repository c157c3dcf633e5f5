package io.ringtail.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.hint.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnappliedKeysTest {
    private final UnappliedKeys unapplied = new UnappliedKeys(1000);
    private final ManualLoop loop = new ManualLoop();
    private final List<String> outcomes = new ArrayList<>();

    @Test
    void aNarrowedMarkHoldsUpOnlyTheKeysThatAreLeft() {
        UnappliedKeys.Mark mark = unapplied.add(new long[] {1, 2}, false, false);
        await(1, 1);
        await(2, 2);
        await(0, 9);

        unapplied.narrow(mark, new long[] {2});
        loop.pass(0);

        assertThat(outcomes).containsExactly("1-1 true");
        assertThat(unapplied.mayHave(1)).isFalse();
        assertThat(unapplied.mayHave(2)).isTrue();

        unapplied.remove(mark);
        loop.pass(0);

        assertThat(outcomes).containsExactly("1-1 true", "2-2 true", "0-9 true");
    }

    @Test
    void aMarkOfAllKeysLeavesNothingBehind() {
        UnappliedKeys.Mark ignored = unapplied.add(new long[] {7}, false, false);
        UnappliedKeys.Mark mark = unapplied.add(null, false, false);

        unapplied.narrow(mark, new long[] {2});
        assertThat(unapplied.mayHave(1)).isFalse();

        unapplied.remove(mark);
        assertThat(unapplied.mayHave(2)).isFalse();
        assertThat(unapplied.mayHave(7)).isTrue();
    }

    private void await(long fromToken, long throughToken) {
        unapplied.await(
                fromToken,
                throughToken,
                loop,
                isSettled -> outcomes.add(fromToken + "-" + throughToken + " " + isSettled));
    }
}
