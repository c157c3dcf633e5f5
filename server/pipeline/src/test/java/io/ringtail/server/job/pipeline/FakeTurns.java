package io.ringtail.server.job.pipeline;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** An event loop whose steps and time a test moves on. Confined to the test's thread. */
final class FakeTurns implements Turns {

    private record Timer(long dueMillis, Runnable step) {}

    private final Queue<Runnable> steps = new ArrayDeque<>();
    private final List<Timer> timers = new ArrayList<>();
    private long nowMillis = 1;

    /** Returns whether there was a step. */
    boolean runSteps() {
        boolean hasSteps = !steps.isEmpty();
        for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
            step.run();
        }
        return hasSteps;
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    void passMillisecond() {
        nowMillis++;
        timers.stream().filter(timer -> timer.dueMillis <= nowMillis).forEach(timer -> steps.add(timer.step));
        timers.removeIf(timer -> timer.dueMillis <= nowMillis);
    }

    @Override
    public int loopIndex() {
        return 0;
    }

    @Override
    public void beginTurn() {}

    @Override
    public void beforeTurnEnds(Runnable step) {
        steps.add(step);
    }

    @Override
    public void atTurnEnd(TurnMember member) {
        steps.add(() -> member.endTurn(null));
    }

    @Override
    public void atTurnEndSendReady(TurnMember member) {
        steps.add(member::sendReady);
    }

    @Override
    public void needDurable(long position) {}

    @Override
    public void execute(Runnable step) {
        steps.add(step);
    }

    @Override
    public void schedule(Runnable step, long delayMillis) {
        timers.add(new Timer(nowMillis + delayMillis, step));
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }
}
