package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Clients whose event loop has a command of another client that copies a large value: they are answered while the copy
 * is made. Each node has one event loop.
 */
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargeValueCopiesTest {
    private static final int SIZE = 1 << 20;

    /** Nodes that have begun to copy a value. */
    private final BlockingQueue<Integer> copying = new LinkedBlockingQueue<>();

    /** Has whoever copies a large value at a node wait until what is returned is counted down. */
    private CountDownLatch holdCopies(LocalCluster cluster, int index) throws ReflectiveOperationException {
        CountDownLatch letGo = new CountDownLatch(1);
        Method store = ClusterNode.class.getDeclaredMethod("store");
        store.setAccessible(true);
        Object copies = store.invoke(cluster.node(index));
        for (String name : new String[] {"parts", "writes", "valueCopies"}) {
            Field part = copies.getClass().getDeclaredField(name);
            part.setAccessible(true);
            copies = part.get(copies);
        }
        Field whileCopying = copies.getClass().getDeclaredField("whileCopying");
        whileCopying.setAccessible(true);
        whileCopying.set(copies, (Runnable) () -> {
            copying.add(index);
            try {
                letGo.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        return letGo;
    }

    private static void allAnswer(LocalCluster cluster, int nodes) throws IOException {
        for (int i = 0; i < nodes; i++) {
            try (WireClient other = new WireClient(cluster.port(i))) {
                assertThat(other.text("PING")).as("node %d", i).isEqualTo("PONG");
                assertThat(other.text("SET", "other" + i, "value")).as("node %d", i).isEqualTo("OK");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, APPEND log x", "3, APPEND log x", "3, SETRANGE log 1048570 1234567"})
    void othersAreAnsweredWhileAValueIsCopiedForItsFirstChange(int nodes, String change, @TempDir Path directory)
            throws Exception {
        String[] settings = {"read-timeout", "60000", "write-timeout", "60000"};
        try (LocalCluster cluster = LocalCluster.start(directory, nodes, settings);
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(client.text("SET", "log", "v".repeat(SIZE))).isEqualTo("OK");
            CountDownLatch[] letGo = new CountDownLatch[nodes];
            for (int i = 0; i < nodes; i++) {
                letGo[i] = holdCopies(cluster, i);
            }
            client.add(change.split(" ")).flush();
            // First where the command is carried out, then at the other replicas.
            int first = copying.take();
            allAnswer(cluster, nodes);
            letGo[first].countDown();
            for (int i = 1; i < nodes; i++) {
                assertThat(copying.take()).isNotEqualTo(first);
            }
            allAnswer(cluster, nodes);
            for (CountDownLatch each : letGo) {
                each.countDown();
            }
            assertThat(WireClient.text(client.receive())).isEqualTo(Integer.toString(SIZE + 1));
            for (int i = 0; i < nodes; i++) {
                try (WireClient other = new WireClient(cluster.port(i))) {
                    assertThat(other.text("STRLEN", "log")).as("node %d", i).isEqualTo(Integer.toString(SIZE + 1));
                }
            }
        }
    }

    @Test
    void othersAreAnsweredWhileAValueIsCopiedToAnotherKey(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory, 1);
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(client.text("SET", "log", "v".repeat(SIZE), "EX", "1000")).isEqualTo("OK");
            String[][] commands = {
                {"COPY log copy", "1"}, {"RENAME copy renamed", "OK"}, {"COPY log renamed REPLACE", "1"}, {"MOVE log 1", "1"}
            };
            for (String[] command : commands) {
                CountDownLatch letGo = holdCopies(cluster, 0);
                client.add(command[0].split(" ")).flush();
                assertThat(copying.take()).isZero();
                allAnswer(cluster, 1);
                letGo.countDown();
                assertThat(WireClient.text(client.receive())).as(command[0]).isEqualTo(command[1]);
            }
            assertThat(client.text("GET", "renamed")).isEqualTo("v".repeat(SIZE));
            assertThat(Integer.parseInt(client.text("TTL", "renamed"))).isBetween(1, 1000);
            assertThat(client.text("EXISTS", "log", "copy")).isEqualTo("0");
        }
    }
}
