package io.ringtail.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadGroupTest {

    /** Each array has the tokens that one command reads. */
    private static ReadGroup of(long[]... commands) {
        ReadGroup group = new ReadGroup();
        for (int reply = 0; reply < commands.length; reply++) {
            for (long token : commands[reply]) {
                group.add(reply, token, 1);
            }
        }
        return group;
    }

    @Test
    void aCommandThatIsRepeatedForOneKeyTakesLaterReadsOfItsOtherKeysAlong() {
        ReadGroup earlier = of(new long[] {1}, new long[] {1, 2}, new long[] {1}, new long[] {3, 1}, new long[] {4});
        ReadGroup later = of(new long[] {5}, new long[] {5, 3}, new long[] {4}, new long[] {5});
        earlier.doubted(2);

        earlier.doubtAlso(earlier);
        later.doubtAlso(earlier);

        assertThat(earlier.doubtfulReplies()).hasToString("{1, 2, 3}");
        assertThat(later.doubtfulReplies()).hasToString("{1, 3}");
    }

    @Test
    void listenersAreToldOnceWhenTheLastReadIsConfirmed() {
        ReadGroup group = of(new long[] {1}, new long[] {2});
        List<String> told = new ArrayList<>();
        group.whenSettled(() -> told.add("first"));
        group.whenSettled(() -> told.add("second"));

        group.confirmed(1);
        assertThat(told).isEmpty();
        group.confirmed(1);
        assertThat(told).containsExactly("first", "second");
        group.repeated();
        assertThat(told).hasSize(2);
    }

    @Test
    void listenersAreToldBehindOthersThatRunOutOfMemory() {
        ReadGroup group = of(new long[] {1});
        List<String> told = new ArrayList<>();
        Runnable failing = () -> {
            throw new OutOfMemoryError("planted");
        };
        group.whenDone(failing);
        group.whenSettled(failing);
        group.whenSettled(() -> told.add("lane"));

        assertThatThrownBy(() -> group.confirmed(1)).hasMessage("planted");
        assertThat(told).containsExactly("lane");
    }

    @Test
    void aDoubtfulReadSettlesOnlyWhenItIsRepeated() {
        ReadGroup group = of(new long[] {1});
        List<Boolean> told = new ArrayList<>();
        group.whenSettled(() -> told.add(group.isSettled()));

        group.doubted(0);
        assertThat(told).isEmpty();
        group.repeated();

        assertThat(told).containsExactly(true);
    }

    @Test
    void anAbandonedGroupStaysSettled() {
        ReadGroup group = of(new long[] {1}, new long[] {2});

        group.abandon();
        group.doubted(0);
        group.repeated();

        assertThat(group.isSettled()).isTrue();
    }
}
