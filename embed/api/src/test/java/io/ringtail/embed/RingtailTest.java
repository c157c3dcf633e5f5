package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisDataException;

class RingtailTest {
    /** Only a test that fails waits so long. */
    private static final Duration PATIENCE = Duration.ofSeconds(300);

    @Test
    void servesClientsAndTakesItsTemporaryDataWithIt() {
        Path data;
        try (Ringtail ringtail = Ringtail.start();
                RedisClient client = RedisClient.create(ringtail.uri())) {
            assertThat(ringtail.uri()).hasToString("redis://127.0.0.1:" + ringtail.port());
            assertThat(client.set("greeting", "hello")).isEqualTo("OK");
            assertThat(client.get("greeting")).isEqualTo("hello");
            data = ringtail.dataDirectory();
            assertThat(data.resolve("log")).isDirectory();
        }
        assertThat(data).doesNotExist();
    }

    @Test
    void dataInADirectoryAreThereAgain(@TempDir Path directory) {
        RingtailBuilder builder = Ringtail.builder().dataDirectory(directory).setting("appendfsync", "always");
        try (Ringtail first = builder.start();
                RedisClient client = RedisClient.create(first.uri())) {
            client.set("kept", "whole");
            assertThat(client.configGet("appendfsync")).containsEntry("appendfsync", "always");
        }
        try (Ringtail second = builder.start();
                RedisClient client = RedisClient.create(second.uri())) {
            assertThat(client.get("kept")).isEqualTo("whole");
        }
    }

    @Test
    void unixSocketIsServedBesideTheAddress(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("ringtail.sock");
        try (Ringtail ringtail = Ringtail.builder().setting("unixsocket", socket.toString()).start();
                RedisClient client = RedisClient.create(ringtail.uri());
                SocketChannel local = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            client.set("k", "v");
            local.write(ByteBuffer.wrap("STRLEN k\r\n".getBytes(StandardCharsets.US_ASCII)));
            assertThat(Channels.newInputStream(local).readNBytes(2)).asString().isEqualTo(":1");
        }
        assertThat(socket).doesNotExist();
    }

    @Test
    void twoNodesDoNotKnowOfEachOther() {
        try (Ringtail one = Ringtail.start();
                Ringtail other = Ringtail.start();
                RedisClient toOne = RedisClient.create(one.uri());
                RedisClient toOther = RedisClient.create(other.uri())) {
            toOne.set("whose", "one's");
            assertThat(toOther.exists("whose")).isFalse();
            other.close();
            assertThat(toOne.get("whose")).isEqualTo("one's");
        }
    }

    @Test
    void clearsEveryDatabaseOfANodeWithAPassword() {
        try (Ringtail ringtail = Ringtail.builder().password("p@ss/ :wörd").start();
                RedisClient client = RedisClient.create(ringtail.uri());
                RedisClient stranger = RedisClient.create("127.0.0.1", ringtail.port())) {
            client.set("key", "value");
            assertThatThrownBy(() -> stranger.get("key")).isInstanceOf(JedisDataException.class).hasMessageStartingWith("NOAUTH");
            ringtail.clear();
            assertThat(client.dbSize()).isZero();
        }
    }

    @Test
    void endsWhenAClientSaysSo() {
        Ringtail ringtail = Ringtail.start();
        try (RedisClient client = RedisClient.create(ringtail.uri())) {
            client.sendCommand(() -> "SHUTDOWN".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        } catch (redis.clients.jedis.exceptions.JedisConnectionException e) {
            // That is the answer.
        }
        await().atMost(PATIENCE).until(() -> !ringtail.dataDirectory().toFile().exists());
        ringtail.close();
    }

    @Test
    void portThatIsTakenIsNamed() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RingtailBuilder builder = Ringtail.builder().port(taken.getLocalPort());
            assertThatThrownBy(builder::start)
                    .isInstanceOf(RingtailException.class)
                    .hasMessage("cannot listen on 127.0.0.1:" + taken.getLocalPort() + ": Address already in use");
        }
    }

    @Test
    void directoryThatIsInUseIsNamed(@TempDir Path directory) {
        RingtailBuilder builder = Ringtail.builder().dataDirectory(directory);
        try (Ringtail first = builder.start()) {
            assertThatThrownBy(builder::start).isInstanceOf(RingtailException.class).hasMessageContaining(directory.toString()).hasMessageContaining("in use");
            first.clear();
        }
    }

    @Test
    void settingsAreCheckedWhereTheyAreGiven() {
        RingtailBuilder builder = Ringtail.builder();
        assertThatThrownBy(() -> builder.setting("apendfsync", "always")).isInstanceOf(IllegalArgumentException.class).hasMessage("unknown setting 'apendfsync'");
        assertThatThrownBy(() -> builder.setting("appendfsync", "sometimes")).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("always, everysec, no");
        assertThatThrownBy(() -> builder.setting("daemonize", "yes")).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("daemonize");
        assertThatThrownBy(() -> builder.port(65_536)).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("65535");
    }

    @Test
    void whoIsInterruptedWhileItStartsHasNoNode() throws InterruptedException {
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        AtomicReference<Boolean> isInterrupted = new AtomicReference<>(false);
        // Nobody is there to join.
        Thread starting = new Thread(() -> {
            try (Ringtail ignored = Ringtail.builder().setting("join", "127.0.0.1:1").start()) {
                ignored.port();
            } catch (RingtailException e) {
                thrown.set(e);
                isInterrupted.set(Thread.currentThread().isInterrupted());
            }
        });
        starting.start();
        starting.interrupt();
        starting.join();
        assertThat(thrown.get()).isInstanceOf(RingtailException.class).hasMessageContaining("interrupted");
        assertThat(isInterrupted.get()).isTrue();
    }

    /** The language is one with digits of its own, which a program's node has to live with. */
    @Test
    void numbersAreForMachinesWhateverTheLanguage() {
        assertThat(String.format(Locale.getDefault(), "%d", 7)).isNotEqualTo("7");
        try (Ringtail ringtail = Ringtail.start();
                RedisClient client = RedisClient.create(ringtail.uri())) {
            assertThat(client.incrBy("count", 1234567)).isEqualTo(1234567);
            assertThat(client.incrByFloat("share", 0.5)).isEqualTo(0.5);
            assertThat(client.info()).contains("redis_version:7.").doesNotContainPattern("[\\u06F0-\\u06F9]");
        }
    }
}
