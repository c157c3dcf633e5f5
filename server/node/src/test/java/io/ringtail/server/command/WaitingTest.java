package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that wait for elements: on a node alone, and on three nodes with two event loops each. */
class WaitingTest {
    private static final Map<Integer, LocalCluster> CLUSTERS = new HashMap<>();

    @TempDir
    static Path directory;

    private final List<RespSocket> sockets = new ArrayList<>();
    private LocalCluster cluster;
    private int nodes;

    @BeforeAll
    static void start() throws IOException {
        CLUSTERS.put(1, LocalCluster.start(directory.resolve("one"), 1));
        CLUSTERS.put(3, LocalCluster.start(directory.resolve("three"), 3, "io-threads", "2"));
    }

    @AfterAll
    static void stop() throws IOException {
        for (LocalCluster each : CLUSTERS.values()) {
            each.close();
        }
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (RespSocket socket : sockets) {
            socket.close();
        }
    }

    private RespSocket use(int count) throws IOException {
        cluster = CLUSTERS.get(count);
        nodes = count;
        awaitPlaces(0);
        return connect();
    }

    /** To each node in turn. */
    private RespSocket connect() throws IOException {
        sockets.add(new RespSocket(cluster.port(sockets.size() % nodes)));
        return sockets.getLast();
    }

    private int places() {
        return IntStream.range(0, nodes).map(this::placesAt).sum();
    }

    private int placesAt(int node) {
        try (RespSocket socket = new RespSocket(cluster.port(node))) {
            return Integer.parseInt(socket.ask("INFO clients").replaceAll("(?s).*waiting_places:(\\d+).*", "$1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitPlaces(int count) {
        cluster.await(count + " places in lines", () -> places() == count);
    }

    /** Returns when the client stands in line, and a later one arrives in a later millisecond. */
    private RespSocket waits(String command, int keys) throws IOException {
        int before = places();
        RespSocket socket = connect();
        socket.send(command);
        awaitPlaces(before + keys);
        long now = System.currentTimeMillis();
        cluster.await("the next millisecond", () -> System.currentTimeMillis() > now);
        return socket;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theFirstToComeIsServedFirstAndAClientThatIsGoneTakesNothing(int count) throws IOException {
        RespSocket pusher = use(count);
        List<RespSocket> line = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            line.add(waits("BLPOP other" + i + " jobs 0", 2));
        }
        line.remove(1).close();
        awaitPlaces(10);
        pusher.ask("RPUSH jobs 0 1 2 3 4 5");

        for (int i = 0; i < 5; i++) {
            assertThat(line.get(i).read()).isEqualTo("[\"jobs\" \"" + i + "\"]");
        }
        assertThat(pusher.ask("LRANGE jobs 0 -1")).isEqualTo("[\"5\"]");
        awaitPlaces(0);
    }

    @Test
    void repliesBeforeAPopThatWaitsLeaveWithoutIt() throws IOException {
        RespSocket pusher = use(3);
        for (int node = 0; node < nodes; node++) {
            RespSocket client = connect();
            client.send(String.join(
                    "\r\n", "RPUSH line a", "BLMOVE line line LEFT RIGHT 0", "DEL line", "BLPOP line 0", "LLEN line"));

            assertThat(List.of(client.read(), client.read(), client.read())).containsExactly(":1", "\"a\"", ":1");
            awaitPlaces(1);
            pusher.ask("RPUSH line late");
            assertThat(List.of(client.read(), client.read())).containsExactly("[\"line\" \"late\"]", ":0");
            awaitPlaces(0);
        }
    }

    @Test
    void onANodeAloneWaitersAreServedBeforeThePushersNextCommand() throws IOException {
        RespSocket pusher = use(1);
        RespSocket mover = waits("BLMOVE first second LEFT LEFT 0", 1);
        RespSocket taker = waits("BLMPOP 0 1 second LEFT COUNT 2", 1);

        assertThat(pusher.askAll(List.of(List.of("RPUSH", "first", "x"), List.of("EXISTS", "first", "second"))))
                .containsExactly(":1", ":0");
        assertThat(mover.read()).isEqualTo("\"x\"");
        assertThat(taker.read()).isEqualTo("[\"second\" [\"x\"]]");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSourceOfAnotherTypeIsWaitedOutAndSuchADestinationIsAnError(int count) throws IOException {
        RespSocket other = use(count);
        RespSocket mover = waits("BRPOPLPUSH from to 0", 1);
        RespSocket ofScores = waits("BZPOPMIN from 0", 1);
        other.ask("ZADD from 1 m");
        assertThat(ofScores.read()).isEqualTo("[\"from\" \"m\" \"1\"]");
        other.ask("SET to text");
        other.ask("RPUSH from x");

        assertThat(mover.read()).startsWith("-WRONGTYPE");
        assertThat(other.ask("LLEN from")).isEqualTo(":1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void allReadersOfAStreamGetAnEntryAndOneOfEachGroup(int count) throws IOException {
        RespSocket writer = use(count);
        writer.ask("XADD log 1 old v");
        writer.ask("XGROUP CREATE log g $");
        List<RespSocket> served = List.of(
                waits("XREAD BLOCK 0 STREAMS log $", 1),
                waits("XREAD BLOCK 0 STREAMS none log $ 1", 2),
                waits("XREADGROUP GROUP g a BLOCK 0 STREAMS log >", 1));
        RespSocket second = waits("XREADGROUP GROUP g b BLOCK 0 STREAMS log >", 1);
        writer.ask("XADD log 2 new v");

        for (RespSocket reader : served) {
            assertThat(reader.read()).isEqualTo("[[\"log\" [[\"2-0\" [\"new\" \"v\"]]]]]");
        }
        writer.ask("DEL log");
        assertThat(second.read()).startsWith("-NOGROUP");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aWaitEndsByItsTimeoutOrByClientUnblockAndNeverBeginsInATransaction(int count) throws IOException {
        RespSocket client = use(count);
        assertThat(client.askAll(List.of(List.of("BLPOP", "none", "0.01"), List.of("PING"))))
                .containsExactly("nil", "PONG");
        assertThat(client.askAll(List.of(List.of("MULTI"), List.of("BLPOP", "none", "0"), List.of("EXEC"))))
                .endsWith("[nil]");
        assertThat(client.ask("BLPOP none -1")).isEqualTo("-ERR timeout is negative");
        String id = client.ask("CLIENT ID").substring(1);
        awaitPlaces(0);
        client.send("BLPOP none 0");
        awaitPlaces(1);
        try (RespSocket other = new RespSocket(client.port())) {
            assertThat(other.ask("CLIENT UNBLOCK " + id + " ERROR")).isEqualTo(":1");
        }
        assertThat(client.read()).startsWith("-UNBLOCKED");
    }

    @Test
    void aClientThatAnswersAnOfferTooLateGetsItsPlaceBack() throws IOException {
        RespSocket pusher = use(3);
        List<RespSocket> line = List.of(waits("BLPOP {late}0 20", 1), waits("BLPOP {late}1 20", 1));
        int late = placesAt(1) > 0 ? 1 : 0;
        try (RespSocket paused = new RespSocket(line.get(late).port())) {
            paused.ask("CLIENT PAUSE 60000 WRITE");
            pusher.ask("RPUSH {late}" + late + " gone");
            // No offer is made for a list that is empty again.
            awaitPlaces(1);
            pusher.ask("LPOP {late}" + late);
            paused.ask("CLIENT UNPAUSE");
            awaitPlaces(2);
            pusher.ask("RPUSH {late}" + late + " job");
            assertThat(line.get(late).read()).endsWith("\"job\"]");
        }
    }

    @Test
    void clientsGoOnWaitingWhenThePrimaryOfTheirKeyStops() throws IOException {
        try (LocalCluster own = LocalCluster.start(directory.resolve("own"), 3)) {
            cluster = own;
            nodes = 2;
            for (int i = 0; i < 60; i++) {
                connect().send("BRPOP queue" + i + " 0");
            }
            nodes = 3;
            awaitPlaces(60);
            nodes = 2;
            assertThat(places()).as("places at the nodes that stay").isLessThan(60);
            own.stop(2);
            awaitPlaces(60);

            RespSocket pusher = connect();
            for (int i = 0; i < 60; i++) {
                assertThat(pusher.ask("LPUSH queue" + i + " job")).isEqualTo(":1");
                assertThat(sockets.get(i).read()).isEqualTo("[\"queue" + i + "\" \"job\"]");
            }
        }
    }
}
