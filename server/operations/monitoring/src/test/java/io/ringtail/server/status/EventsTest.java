package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What one node notes, and how the notes of several nodes become one list. */
class EventsTest {
    private static final EventLog.Sighting UP = new EventLog.Sighting("h:1", false, 7);
    private static final EventLog.Sighting DOWN = new EventLog.Sighting("h:1", true, 7);

    private long nowMillis = 5_000;
    private final EventLog log = new EventLog(() -> nowMillis);

    private List<String> texts() {
        return log.events().stream().map(NodeReport.Event::text).toList();
    }

    private static Shares served(int readablePercent, int writablePercent) {
        return new Shares(List.of(new Status.Share("", readablePercent, writablePercent)));
    }

    private static NodeReport.Event down(String member, long millisAgo) {
        return new NodeReport.Event(millisAgo, "down", member, member + " is down");
    }

    @Test
    void theMembersThatANodeFindsAtFirstAreNoNews() {
        log.sawMembers(Map.of());
        log.sawMembers(Map.of("a", new EventLog.Sighting("h:1", false, 0)));
        log.sawMembers(Map.of("a", UP));
        log.sawMembers(Map.of());
        assertThat(texts()).isEmpty();
    }

    @Test
    void theLifeOfAMemberIsNoted() {
        log.sawMembers(Map.of("self", UP));
        log.sawMembers(Map.of("self", UP, "a", UP));
        log.sawMembers(Map.of("self", UP, "a", DOWN));
        log.sawMembers(Map.of("self", UP, "a", DOWN));
        log.sawMembers(Map.of("self", UP, "a", new EventLog.Sighting("h:2", false, 8)));
        log.sawMembers(Map.of("self", UP));
        assertThat(texts())
                .containsExactly(
                        "Node h:1 has joined",
                        "Node h:1 is down",
                        "Node h:2 has started",
                        "Node h:2 is up again",
                        "Node h:2 has left");
    }

    @Test
    void anAddressThatAnotherMemberHasIsNotSaidToHaveLeft() {
        log.sawMembers(Map.of("old", DOWN, "new", UP));
        log.sawMembers(Map.of("new", UP));
        assertThat(texts()).containsExactly("Node h:1 has been replaced");
    }

    @Test
    void anOutageIsMeasuredFromItsFirstTrouble() {
        log.sawService(served(100, 100));
        log.sawService(served(100, 60));
        log.sawService(served(100, 30));
        nowMillis += 10_000;
        log.sawService(served(0, 0));
        nowMillis += 32_000;
        log.sawService(served(100, 100));
        log.startedItself("a", "h:1");
        assertThat(log.events())
                .extracting(NodeReport.Event::millisAgo, NodeReport.Event::text)
                .containsExactly(
                        tuple(42_000L, "Node h:1 has started"),
                        tuple(42_000L, "The service is down in part: 100 % of the keys can be read and 60 % written"),
                        tuple(32_000L, "The service is down: no key can be read or written"),
                        tuple(0L, "The service is back after 42 s"));
    }

    @Test
    void onlyTheNewestEventsAreKept() {
        for (int i = 0; i < 3 * EventLog.EVENTS_MAX; i++) {
            nowMillis++;
            log.sawMembers(Map.of("a", i % 2 == 0 ? UP : DOWN));
        }
        assertThat(log.events()).hasSize(EventLog.EVENTS_MAX);
        assertThat(log.events().getLast().millisAgo()).isZero();
        assertThat(Timeline.of(Map.of("x", log.events(), "y", List.of(down("b", 9_000))), 0))
                .hasSize(EventLog.EVENTS_MAX)
                .noneMatch(event -> event.member().equals("b"));
    }

    @Test
    void theEndOfAnOutageIsNotMergedIntoAnEventBeforeItsBeginning() {
        Map<String, List<NodeReport.Event>> byNode = Map.of(
                "x",
                List.of(new NodeReport.Event(9_000, "service-back", "", "")),
                "y",
                List.of(
                        new NodeReport.Event(5_000, "service-down", "", ""),
                        new NodeReport.Event(3_000, "service-back", "", "")));
        assertThat(Timeline.of(byNode, 0))
                .extracting(Status.Event::kind)
                .containsExactly("service-back", "service-down", "service-back");
    }

    @Test
    void whatSeveralNodesHaveSeenIsToldOnce() {
        Map<String, List<NodeReport.Event>> byNode = new TreeMap<>();
        byNode.put("x", List.of(down("a", 60_000), down("a", 55_000), down("b", 54_500)));
        byNode.put("y", List.of(down("a", 61_000), down("a", 54_000)));
        byNode.put("z", List.of(down("a", 20_000)));
        assertThat(Timeline.of(byNode, 100_000))
                .extracting(Status.Event::unixMillis, Status.Event::member, Status.Event::seenBy)
                .containsExactly(
                        tuple(80_000L, "a", List.of("z")),
                        tuple(45_500L, "b", List.of("x")),
                        tuple(45_000L, "a", List.of("x", "y")),
                        tuple(39_000L, "a", List.of("x", "y")));
    }
}
