package io.ringtail.server.command;

import static io.ringtail.server.command.Clients.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code PSYNC} on the wire. Real servers follow in the system tests. */
class PsyncTest {

    private final Clients clients = new Clients();
    private final List<Replica> replicas = new ArrayList<>();
    private LocalCluster cluster;
    private RespSocket client;

    /** Reads only when it is told to. */
    private final class Replica {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port(0));
        final InputStream in = new BufferedInputStream(socket.getInputStream());
        final StringBuilder stream = new StringBuilder();
        final long madeNanos = System.nanoTime();
        String id = "";

        Replica(int listeningPort) throws IOException {
            replicas.add(this);
            socket.setSoTimeout(Patience.MILLIS);
            assertThat(ask("REPLCONF listening-port " + listeningPort)).isEqualTo("+OK");
        }

        void send(String line) throws IOException {
            socket.getOutputStream().write((line + "\r\n").getBytes(ISO_8859_1));
        }

        String ask(String line) throws IOException {
            send(line);
            return line();
        }

        /** The socket's timeout would never end a test that fails, because a follower is sent a PING each second. */
        int read() throws IOException {
            if (System.nanoTime() - madeNanos > Patience.LIMIT.toNanos()) {
                throw new SocketTimeoutException("waited in vain");
            }
            return in.read();
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = read(); next != '\r'; next = read()) {
                assertThat(next).as("the next byte behind '%s'", line).isNotNegative();
                line.append(next == '\n' ? "" : Character.toString(next));
            }
            in.skipNBytes(1);
            return line.toString();
        }

        /** Returns the snapshot. */
        String copy() throws IOException {
            String answer = ask("PSYNC ? -1");
            assertThat(answer).matches("\\+FULLRESYNC \\w{40} 0");
            id = answer.split(" ", -1)[1];
            return new String(in.readNBytes(Integer.parseInt(line().substring(1))), ISO_8859_1);
        }

        void readThrough(String text) throws IOException {
            while (stream.indexOf(text, Math.max(0, stream.length() - text.length())) < 0) {
                int next = read();
                assertThat(next).as("the next byte").isNotNegative();
                stream.append((char) next);
            }
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, 1);
        client = clients.open(cluster.port(0));
    }

    @AfterEach
    void stop() throws IOException {
        // The followers are still connected: they must not hold up a stop.
        cluster.close();
        clients.close();
        for (Replica replica : replicas) {
            replica.socket.close();
        }
    }

    @Test
    void aCutLinkGoesOnAtTheVeryByte() throws IOException {
        Replica first = new Replica(1);
        var _ = first.copy();
        client.ask("SET one 1");
        first.readThrough("ABSTTL\r\n");
        int offset = first.stream.indexOf("one") + 1;
        assertThat(client.ask("CLIENT KILL TYPE replica")).isEqualTo(":1");
        client.ask("DEL one");

        Replica second = new Replica(1);
        assertThat(second.ask("PSYNC " + first.id + " " + (offset + 1))).isEqualTo("+CONTINUE");
        second.readThrough("UNLINK\r\n$3\r\none\r\n");

        assertThat(second.stream).startsWith(first.stream.substring(offset));
        assertThat(new Replica(2).ask("PSYNC " + first.id + " 999999")).startsWith("+FULLRESYNC");
    }

    @Test
    void behindIsZeroOnlyWhenTheLastWriteIsAcknowledged() throws IOException {
        Replica replica = new Replica(1);
        var _ = replica.copy();
        await(client, "INFO replication", "state=online");
        assertThat(client.ask("INFO replication")).doesNotContain("behind=0");

        for (int i = 0; i < 10; i++) {
            replica.send("REPLCONF ACK " + replica.stream.length());
            await(client, "INFO replication", "behind=0");
            client.ask("SET k" + i + " 1");
            assertThat(client.ask("INFO replication"))
                    .contains("addr=127.0.0.1:1,")
                    .doesNotContain("behind=0");
            replica.readThrough("k" + i + "\r\n");
            replica.readThrough("ABSTTL\r\n");
        }
        assertThat(client.ask("INFO replication")).contains("connected_slaves:0");
        assertThat(client.ask("ROLE")).endsWith("[]]");
    }

    @Test
    void aFollowerThatReadsNothingHoldsLittleAndGetsAllLater() throws IOException {
        Replica replica = new Replica(1);
        var _ = replica.copy();
        Random random = new Random(1);
        for (int i = 0; i < 4_000; i++) {
            byte[] value = new byte[8_000];
            random.nextBytes(value);
            assertThat(client.ask(List.of("SET", "k" + i, new String(value, ISO_8859_1))))
                    .isEqualTo("OK");
        }

        String held = client.ask("CLIENT LIST TYPE replica").replaceFirst("(?s).* omem=(\\d+).*", "$1");
        assertThat(Long.parseLong(held)).isLessThan(1 << 20);
        replica.readThrough("\r\nk3999\r\n");
    }

    @Test
    void aFollowerThatTheListHasLeftBehindIsMadeToCopyAgain() throws IOException {
        Replica replica = new Replica(1);
        var _ = replica.copy();

        cluster.store(0).changeList().breakPositions("a test");

        while (replica.read() >= 0) {
            // The link ends.
        }
        assertThat(new Replica(2).ask("PSYNC " + replica.id + " 1")).startsWith("+FULLRESYNC");
    }

    @Test
    void aFollowerThatLoadsNoSnapshotGetsNoOtherAtOnce() throws IOException {
        long startNanos = System.nanoTime();
        Replica failing = new Replica(1);
        var _ = failing.copy();
        failing.socket.close();
        await(client, "INFO replication", "state=away");

        String again = new Replica(1).ask("PSYNC ? -1");

        boolean mayHaveRested = System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(10);
        assertThat(again)
                .matches("-NOMASTERLINK this follower has not loaded .*" + (mayHaveRested ? "|.FULLRESYNC.*" : ""));
    }

    @Test
    void onlyAFollowerThatIsAwayMakesRoomForANinth() throws IOException {
        for (int port = 1; port <= 8; port++) {
            var _ = new Replica(port).copy();
        }
        assertThat(new Replica(9).ask("PSYNC ? -1")).isEqualTo("-NOMASTERLINK a node has at most 8 followers");

        replicas.getFirst().socket.close();
        await(client, "INFO replication", "state=away");

        assertThat(new Replica(9).copy()).startsWith("REDIS");
    }

    @Test
    void keysAreWatchedOnlyWhileAFollowerMayComeBack() throws IOException {
        client.ask("SET early 1");
        Replica forFile = new Replica(0);
        assertThat(forFile.ask("REPLCONF rdb-only 1")).isEqualTo("+OK");
        assertThat(forFile.ask("SYNC")).startsWith("$");
        assertThat(new String(forFile.in.readAllBytes(), ISO_8859_1))
                .startsWith("REDIS0010")
                .contains("early");
        assertThat(cluster.node(0).catalog().current().version()).isZero();

        Replica old = new Replica(1);
        assertThat(old.ask("SYNC")).startsWith("$");
        assertThat(cluster.node(0).catalog().current().watchedPrefixes().isEmpty())
                .isFalse();
        old.socket.close();

        cluster.await(
                "the end of the watch",
                () -> cluster.node(0).catalog().current().watchedPrefixes().isEmpty());
    }

    @Test
    void whatAFollowerCannotReadIsDeletedThereAndCounted() throws IOException {
        client.ask("CONFIG SET psync-json no");
        client.ask("SET k 1");
        Replica replica = new Replica(1);
        var _ = replica.copy();

        client.askAll(List.of(List.of("DEL", "k"), List.of("BF.ADD", "k", "x"), List.of("JSON.SET", "j", "$", "1")));

        replica.readThrough("UNLINK\r\n$1\r\nk\r\n");
        await(client, "INFO replication", "left_out=2");
        client.ask("SET k 2");
        await(client, "INFO replication", "left_out=1");
    }

    @Test
    void onlyAdministratorsFollowAndOnlyOnThePlainPort() throws IOException {
        client.ask("ACL SETUSER reader on nopass ~* +@all -@admin");
        RespSocket reader = clients.open(cluster.port(0), "AUTH reader any");
        RespSocket ofCluster = clients.open(cluster.server(0).clusterClientPort());

        for (String command : List.of("PSYNC ? -1", "SYNC")) {
            assertThat(reader.ask(command)).startsWith("-NOPERM");
            assertThat(ofCluster.ask(command)).contains("not its cluster-client-port");
        }
        assertThat(client.ask("REPLCONF colour blue")).isEqualTo("-ERR Unrecognized REPLCONF option: colour");
        client.send("REPLCONF ACK 1");
        assertThat(client.ask("PING")).isEqualTo("PONG");
    }

    @Test
    void aCopyOfAFollowerDoesNotTakeItsLink() throws IOException {
        Replica first = new Replica(1);
        var _ = first.copy();
        await(client, "INFO replication", "state=online");
        assertThat(new Replica(2).ask("PSYNC " + first.id + " 1")).startsWith("+FULLRESYNC");
        client.ask("SET later 1");
        first.readThrough("later");
    }

    @Test
    void aSilentFollowerIsNotPromoted() throws IOException {
        Replica replica = new Replica(1);
        var _ = replica.copy();
        client.send("RT.SWITCHOVER 127.0.0.1:1 TIMEOUT 200");
        replica.readThrough("GETACK");
        replica.send("REPLCONF ACK " + replica.stream.length());
        assertThat(client.ask("PING")).startsWith("-TIMEOUT");
        assertThat(clients.open(cluster.port(0)).ask("SET k 1")).isEqualTo("OK");
    }

    @Test
    void aWriteThatLandsDuringThePauseBringsAnotherRound() throws IOException {
        Replica replica = new Replica(1);
        var _ = replica.copy();
        client.send("RT.SWITCHOVER 127.0.0.1:1 TIMEOUT 600000");
        replica.readThrough("GETACK");
        replica.send("REPLCONF ACK " + replica.stream.length());
        replica.readThrough("PING");
        replica.readThrough("GETACK");
        int beforeWrite = replica.stream.length();
        var _ = clients.open(cluster.port(0), "CLIENT UNPAUSE", "SET late 1", "CLIENT PAUSE 600000 WRITE");
        replica.readThrough("late");

        replica.send("REPLCONF ACK " + beforeWrite);
        replica.readThrough("GETACK");

        assertThat(client.hasInput()).isFalse();
        replica.send("REPLCONF ACK " + replica.stream.length());
        assertThat(client.read()).isEqualTo("OK");
    }

    @Test
    void aLaterFeedIsLeftOutUntilItIsDropped() throws IOException {
        Replica replica = new Replica(1);
        var _ = replica.copy();
        client.ask("RT.FEED CREATE f PREFIX p STREAM entries");
        await(client, "INFO replication", "left_out=2");
        client.ask("RT.FEED DROP f");
        replica.readThrough("RESTORE\r\n$7\r\nentries");
        await(client, "INFO replication", "left_out=0");
    }

    @Test
    void aFileLacksKeysOnlyIfItsClientOrTheTargetSaysSo() throws IOException {
        client.ask("BF.ADD filter x");
        Replica forFile = new Replica(0);
        assertThat(forFile.ask("REPLCONF rdb-only 1")).isEqualTo("+OK");
        assertThat(forFile.ask("SYNC")).startsWith("-ERR the file would lack 1 keys");
        client.ask("SET early 1");
        Replica forChanges = new Replica(1);
        assertThat(forChanges.ask("REPLCONF rdb-filter-only \"\"")).isEqualTo("+OK");
        assertThat(forChanges.copy()).doesNotContain("early");
    }

    @Test
    void anImportGetsLargeKeysWhole() throws IOException {
        Replica replica = new Replica(1);
        assertThat(replica.ask("REPLCONF capa ringtail")).isEqualTo("+OK");
        var _ = replica.copy();
        client.ask("RPUSH queue" + " job".repeat(10_000));
        replica.readThrough("queue\r\n");
        assertThat(replica.stream).endsWith("RESTORE\r\n$5\r\nqueue\r\n");
    }
}
