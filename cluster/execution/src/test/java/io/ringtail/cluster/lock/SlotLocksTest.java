package io.ringtail.cluster.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.transport.Loop;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SlotLocksTest {
    private static final Loop AT_ONCE = (Loop) Proxy.newProxyInstance(
            Loop.class.getClassLoader(), new Class<?>[] {Loop.class}, (_, _, arguments) -> {
                ((Runnable) arguments[0]).run();
                return null;
            });

    private final SlotLocks locks = new SlotLocks();

    @Test
    void aSharerDoesNotPassACommandThatWaits() {
        List<String> granted = new ArrayList<>();
        assertThat(locks.acquire(1, true, AT_ONCE, () -> {})).isEqualTo(SlotLocks.Grant.NOW);
        assertThat(locks.acquire(1, false, AT_ONCE, () -> granted.add("alone"))).isEqualTo(SlotLocks.Grant.LATER);
        assertThat(locks.acquire(1, true, AT_ONCE, () -> granted.add("shared"))).isEqualTo(SlotLocks.Grant.LATER);
        locks.release(1);
        assertThat(granted).containsExactly("alone");
        locks.release(1);
        assertThat(granted).containsExactly("alone", "shared");
    }

    @Test
    void threadsExcludeEachOtherAndNoneIsForgotten() throws Exception {
        AtomicInteger inside = new AtomicInteger();
        Callable<Boolean> user = () -> {
            Semaphore granted = new Semaphore(0);
            boolean isRight = true;
            for (int i = 0; i < 10_000; i++) {
                boolean shares = i % 3 != 0;
                if (locks.acquire(1, shares, AT_ONCE, granted::release) == SlotLocks.Grant.LATER) {
                    assertThat(granted.tryAcquire(5, TimeUnit.MINUTES)).isTrue();
                }
                isRight &= inside.getAndAdd(shares ? 1 : 100) < (shares ? 100 : 1);
                inside.addAndGet(shares ? -1 : -100);
                locks.release(1);
            }
            return isRight;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
            for (Future<Boolean> each : threads.invokeAll(List.of(user, user, user))) {
                assertThat(each.get()).isTrue();
            }
        }
        assertThat(locks.heldCount()).isZero();
    }
}
