package io.ringtail.server.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.transport.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ControlLoopTest {
    @Test
    void tasksTimersAndWhatBlocksRunWhereTheyShould() throws Exception {
        OffloadPool pool = new OffloadPool(1, () -> {});
        ControlLoop control = new ControlLoop(Sockets.best(), pool);
        EventLoopLoop loop = control.loop();
        CompletableFuture<String> task = new CompletableFuture<>();
        CompletableFuture<String> timer = new CompletableFuture<>();
        CompletableFuture<String> blocking = new CompletableFuture<>();
        loop.execute(() -> task.complete(Thread.currentThread().getName()));
        long begun = loop.nanoTime();
        CompletableFuture<Long> ended = timer.thenApply(name -> loop.nanoTime());
        loop.schedule(() -> timer.complete(Thread.currentThread().getName()), 20);
        assertThat(loop.offload(() -> blocking.complete(Thread.currentThread().getName()))).isTrue();
        assertThat(task.get(10, TimeUnit.SECONDS)).isEqualTo("cluster-control");
        assertThat(timer.get(10, TimeUnit.SECONDS)).isEqualTo("cluster-control");
        assertThat(ended.get(10, TimeUnit.SECONDS) - begun).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(20));
        assertThat(blocking.get(10, TimeUnit.SECONDS)).isEqualTo("cluster-offload-1");
        control.close(5000);
        pool.close(5000);
        // What comes after the end is dropped, and nobody is harmed.
        loop.execute(() -> {});
        loop.schedule(() -> {}, 1);
        assertThat(loop.offload(() -> {})).isFalse();
    }

    @Test
    void aTimerThatIsCancelledDoesNotRunEvenIfItWasDue() throws Exception {
        OffloadPool pool = new OffloadPool(1, () -> {});
        ControlLoop control = new ControlLoop(Sockets.best(), pool);
        EventLoopLoop loop = control.loop();
        CompletableFuture<String> ran = new CompletableFuture<>();

        loop.execute(() -> {
            List<Timers.Timer> timers = new ArrayList<>();
            loop.schedule(() -> timers.forEach(Timers.Timer::cancel), 0);
            timers.add(loop.scheduleCancellable(() -> ran.complete("cancelled"), 0));
            loop.schedule(() -> ran.complete("kept"), 1);
        });

        assertThat(ran.get(10, TimeUnit.SECONDS)).isEqualTo("kept");
        control.close(5000);
        pool.close(5000);
    }

    @Test
    void whatWaitsToBlockIsBoundedAndAFailureStopsNothing() throws Exception {
        OffloadPool pool = new OffloadPool(1, () -> {});
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch ran = new CountDownLatch(1);
        pool.offer(() -> {
            try {
                release.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        pool.offer(() -> {
            throw new IllegalStateException("as tests have it");
        });
        pool.offer(ran::countDown);
        int taken = 0;
        while (pool.offer(() -> {})) {
            taken++;
        }
        assertThat(taken).isEqualTo(1022);
        release.countDown();
        assertThat(ran.await(10, TimeUnit.SECONDS)).isTrue();
        pool.close(5000);
    }

    @Test
    void whatNobodyWaitsForRunsOnThreadsOfItsOwnThatGiveWayFirst() throws Exception {
        CompletableFuture<String> gaveWay = new CompletableFuture<>();
        OffloadPool pool = new OffloadPool(1, () -> gaveWay.complete(Thread.currentThread().getName()));
        CompletableFuture<Boolean> hurried = new CompletableFuture<>();
        assertThat(pool.offer(() -> hurried.complete(gaveWay.isDone()))).isTrue();
        assertThat(hurried.get(10, TimeUnit.SECONDS)).isFalse();
        CompletableFuture<Boolean> unhurried = new CompletableFuture<>();
        assertThat(pool.offerUnhurried(() -> unhurried.complete(gaveWay.isDone()))).isTrue();
        assertThat(unhurried.get(10, TimeUnit.SECONDS)).isTrue();
        assertThat(gaveWay.join()).isEqualTo("cluster-unhurried-1");
        pool.close(5000);
    }

    @Test
    void aPartOfATaskRunsOnAThreadThatGivesWayAndIsWaitedFor() throws Exception {
        OffloadPool pool = new OffloadPool(1, () -> {});
        List<String> threads = new ArrayList<>();
        Runnable part = () -> threads.add(Thread.currentThread().getName());
        pool.runUnhurried(part);
        assertThat(threads).containsExactly("cluster-unhurried-1");
        assertThatThrownBy(() -> pool.runUnhurried(() -> {
                    throw new IllegalStateException("as tests have it");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("as tests have it");
        pool.close(5000);
        pool.runUnhurried(part);
        assertThat(threads).as("who closes waits for what was begun").hasSize(2).last().isEqualTo(Thread.currentThread().getName());
    }

    @Test
    void whoIsInterruptedWhileItWaitsForAPartGoesOn() throws Exception {
        OffloadPool pool = new OffloadPool(1, () -> {});
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread waiting = new Thread(() -> {
            try {
                pool.runUnhurried(() -> {
                    try {
                        over.await();
                    } catch (InterruptedException e) {
                        over.countDown();
                    }
                });
            } catch (CancellationException e) {
                interrupted.complete(Thread.currentThread().isInterrupted());
            }
        });
        waiting.start();
        waiting.interrupt();
        assertThat(interrupted.get(10, TimeUnit.SECONDS)).isTrue();
        over.countDown();
        pool.close(5000);
    }

    @Test
    void ticksKeepTheirPeriodAndMeetThoseOfOtherPeriods() {
        assertThat(EventLoopLoop.untilTick(1003, 50)).isEqualTo(47);
        assertThat(EventLoopLoop.untilTick(1052, 50)).isEqualTo(48);
        assertThat(EventLoopLoop.untilTick(1007, 100)).isEqualTo(93);
        assertThat(EventLoopLoop.untilTick(1040, 50)).as("a late tick is not followed at once").isEqualTo(60);
    }
}
