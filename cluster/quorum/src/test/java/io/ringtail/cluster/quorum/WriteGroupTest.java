package io.ringtail.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteGroupTest {
    private final WriteGroup group = new WriteGroup();
    private final List<String> happened = new ArrayList<>();

    @Test
    void whatAStepBeginsKeepsTheGroupFromBeingDone() {
        group.began();
        group.whenDone(() -> happened.add("done"));
        group.beforeDone(() -> {
            happened.add("first");
            group.began();
            group.beforeDone(() -> happened.add("second"));
        });
        assertThat(happened).isEmpty();
        group.ended();
        assertThat(happened).containsExactly("first");
        assertThat(group.isDone()).isFalse();
        group.ended();
        assertThat(happened).containsExactly("first", "second", "done");
    }

    @Test
    void allListenersAreToldOnceInTheirOrder() {
        List<String> listeners = List.of("replies", "first lane", "second lane");
        group.began();
        listeners.forEach(name -> group.whenDone(() -> happened.add(name)));

        group.ended();
        group.began();
        group.ended();

        assertThat(happened).isEqualTo(listeners);
    }

    @Test
    void listenersAreToldBehindOthersThatRunOutOfMemory() {
        Runnable failing = () -> {
            throw new OutOfMemoryError("planted");
        };
        group.began();
        group.whenDone(failing);
        group.whenDone(() -> happened.add("first lane"));
        group.whenDone(failing);
        group.whenDone(() -> happened.add("second lane"));

        assertThatThrownBy(group::ended).hasMessage("planted");
        assertThat(happened).containsExactly("first lane", "second lane");
    }

    @Test
    void aStepOfAGroupThatIsDoneRunsAtOnce() {
        group.beforeDone(() -> happened.add("step"));
        assertThat(happened).containsExactly("step");
        assertThat(group.isDone()).isTrue();
    }
}
