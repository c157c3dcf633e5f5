package io.ringtail.engine.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Threads give way as far as the system is told, and no others do. */
@EnabledOnOs(OS.LINUX)
class SystemThreadTest {
    /** Of the fields of /proc/…/stat behind the name, which may have spaces. */
    private static final int NICE_FIELD = 16;

    @Test
    void threadsGiveWayByName() throws Exception {
        CountDownLatch running = new CountDownLatch(2);
        CountDownLatch done = new CountDownLatch(1);
        for (String name : new String[] {"gives-way-1", "goes-first"}) {
            Thread.ofPlatform().daemon().name(name).start(() -> {
                running.countDown();
                try {
                    done.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }
        running.await();
        try {
            assertThat(SystemThread.named("gives-way")).singleElement().satisfies(thread -> assertThat(thread.yieldToOthers(7)).isTrue());
            assertThat(niceOf("gives-way-1")).isEqualTo(7);
            assertThat(niceOf("goes-first")).isZero();
        } finally {
            done.countDown();
        }
    }

    private static int niceOf(String name) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            for (Path thread : threads.toList()) {
                String stat = Files.readString(thread.resolve("stat"));
                if (stat.contains("(" + name + ")")) {
                    return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[NICE_FIELD]);
                }
            }
        }
        throw new AssertionError("no thread " + name);
    }
}
