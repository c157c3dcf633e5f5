package io.ringtail.server.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.conversation.LastSteps.Clients;
import io.ringtail.server.loop.Chances;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LastStepsTest {
    private final ArrayDeque<Runnable> afterLook = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final LastSteps steps = new LastSteps(afterLook::add, () -> events.add("turn"));

    @ParameterizedTest
    @EnumSource(Clients.class)
    void stepsWaitForOneLookWhateverItBrings(Clients afterTheLook) {
        add("forwarded");
        steps.endTurn(Clients.EXPECTED);
        steps.endTurn(Clients.NONE);
        assertThat(events).isEmpty();

        afterLook.remove().run();
        add("own");
        steps.endTurn(afterTheLook);

        assertThat(events).containsExactly("turn", "forwarded", "own");
        assertThat(afterLook).isEmpty();
    }

    @Test
    void aTurnWithRequestsEndsTheWait() {
        add("forwarded");
        steps.endTurn(Clients.EXPECTED);
        steps.endTurn(Clients.SERVED);
        afterLook.remove().run();

        assertThat(events).containsExactly("forwarded");
    }

    @Test
    void aTurnWithoutStepsCausesNoOther() {
        steps.endTurn(Clients.EXPECTED);

        assertThat(afterLook).isEmpty();
    }

    @Test
    void farClientsAreSeldomWaitedForUntilNearOnesCome() {
        for (int i = 0; i < LastSteps.IN_VAIN_MAX; i++) {
            assertThat(waitsFor(Clients.NONE)).isTrue();
        }
        for (int i = 0; i < Chances.BETWEEN_TRIES; i++) {
            assertThat(waitsFor(Clients.NONE)).isFalse();
        }
        assertThat(waitsFor(Clients.SERVED)).isTrue();
        assertThat(waitsFor(Clients.NONE)).isTrue();
        assertThat(waitsFor(Clients.NONE)).isTrue();
    }

    private boolean waitsFor(Clients afterTheLook) {
        add("step");
        steps.endTurn(Clients.EXPECTED);
        boolean waits = steps.count() > 0;
        if (waits) {
            afterLook.remove().run();
            steps.endTurn(afterTheLook);
        }
        assertThat(steps.count()).isZero();
        return waits;
    }

    private void add(String name) {
        steps.add(() -> events.add(name));
    }
}
