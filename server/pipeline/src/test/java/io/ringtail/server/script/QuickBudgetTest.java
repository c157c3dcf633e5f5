package io.ringtail.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuickBudgetTest {
    private static final long MILLI = 1_000_000;

    private long nowNanos;
    private long processorNanos;
    private int readings;
    private final QuickBudget budget = new QuickBudget(() -> {
        readings++;
        return processorNanos;
    });

    private boolean isSpentAfter(long workedNanos, long waitedNanos) {
        processorNanos += workedNanos;
        nowNanos += workedNanos + waitedNanos;
        return budget.isSpent(nowNanos);
    }

    @Test
    void waitingForAProcessorIsNotCharged() {
        budget.begin(nowNanos);
        for (int slice = 0; slice < 4; slice++) {
            assertThat(isSpentAfter(MILLI / 2, 50 * MILLI)).isFalse();
        }
        assertThat(isSpentAfter(MILLI / 2, 0)).isTrue();
        assertThat(isSpentAfter(0, 0)).isTrue();

        budget.begin(nowNanos);
        assertThat(isSpentAfter(MILLI, 0)).isFalse();
    }

    @Test
    void shortWorkMakesNoSystemCallAndLongWorkFew() {
        budget.begin(nowNanos);
        assertThat(isSpentAfter(QuickBudget.FIRST_READING_NANOS - 1, 0)).isFalse();
        assertThat(readings).isZero();

        int steps = 0;
        while (!isSpentAfter(1_000, 0)) {
            steps++;
        }
        assertThat(steps).isEqualTo(2_000);
        assertThat(readings).isEqualTo(2);
    }

    @Test
    void aModerateNumberOfOrdinaryCommandsStaysOnTheLoop() {
        assertThat(commandsWithinTheBudget(QuickBudget.NANOS_PER_COMMAND)).isEqualTo(QuickBudget.MODERATE_COMMANDS_MAX);
    }

    @Test
    void expensiveCommandsSpendTheBudgetSoon() {
        assertThat(commandsWithinTheBudget(MILLI)).isEqualTo(3);
    }

    private int commandsWithinTheBudget(long nanosOfEach) {
        budget.begin(nowNanos);
        for (int commands = 0; ; commands++) {
            budget.countCommand();
            if (isSpentAfter(nanosOfEach, 0)) {
                return commands;
            }
        }
    }
}
