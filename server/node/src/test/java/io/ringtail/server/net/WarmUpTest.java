package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.Server;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What happens before the first client is served, and that clients see nothing of it. */
class WarmUpTest {
    @Test
    void whoConnectsBeforeTheServerIsReadyIsRefusedAndNotKeptWaiting() throws IOException {
        HeapData data = new HeapData();
        AtomicInteger refused = new AtomicInteger();
        data.whenStarted = port -> {
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close()).isInstanceOf(ConnectException.class);
            assertThatThrownBy(() -> new ServerSocket(port).close()).as("nobody else gets the port").isInstanceOf(BindException.class);
            refused.set(port);
        };
        try (TestServer server = new TestServer(data);
                RawClient client = new RawClient(server.port)) {
            assertThat(refused).hasValue(server.port);
            assertThat(client.ask("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void aServerThatHasTimeServesItselfFirstAndNobodySeesIt() throws IOException {
        HeapData data = new HeapData();
        data.othersServe = true;
        try (TestServer server = new TestServer(data, "databases", "255", "warm-up-max", "1000", "slowlog-log-slower-than", "0", "requirepass", "secret");
                RawClient client = new RawClient(server.port)) {
            assertThat(data.keys(WarmUp.DATABASE)).as("what it wrote").isPositive();
            assertThat(client.ask("AUTH", "secret")).isEqualTo("+OK");
            assertThat(client.ask("SLOWLOG", "LEN")).as("AUTH alone").isEqualTo(":1");
            assertThat(client.ask("INFO", "all"))
                    .contains("connected_clients:1\r\n", "total_connections_received:1\r\n")
                    .doesNotContain("cmdstat_get", "cmdstat_set", "errorstat", "keys=");
            assertThat(client.ask("SELECT", "254")).isEqualTo("+OK");
            assertThat(client.ask("SELECT", "255")).startsWith("-ERR");
        }
    }

    @Test
    void aServerThatHasCrashedAndUsedUpItsStartServesClientsAtOnce() throws IOException {
        ProcessHandle process = ProcessHandle.current();
        while (process.info().totalCpuDuration().orElseThrow().compareTo(Server.CRASH_START_CPU_TIME) < 0) {
            Thread.onSpinWait();
        }
        HeapData data = new HeapData();
        data.othersServe = true;
        data.beganAfterCrash = true;
        try (TestServer server = new TestServer(data, "warm-up-max", "1000");
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("PING")).isEqualTo("+PONG");
            assertThat(data.keys(WarmUp.DATABASE)).isZero();
        }
    }

    @Test
    void aServerThatIsNeededOrToldNotToServesClientsAtOnce() throws IOException {
        HeapData needed = new HeapData();
        try (TestServer server = new TestServer(needed);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("PING")).isEqualTo("+PONG");
            assertThat(needed.keys(WarmUp.DATABASE)).isZero();
        }
        HeapData told = new HeapData();
        told.othersServe = true;
        try (TestServer server = new TestServer(told, "warm-up-max", "0");
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("PING")).isEqualTo("+PONG");
            assertThat(told.keys(WarmUp.DATABASE)).isZero();
        }
    }
}
