package io.ringtail.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The links of one node, whose peers answer at once or not at all. */
final class PingsTest {
    private static final int TIMEOUT_MILLIS = 500;

    private final List<Link> links = new ArrayList<>();
    private long nowMillis;

    private final class Link {
        final Pings pings;
        final int intervalMillis;
        long heardMillis;
        boolean isAnswered = true;

        Link(Pings.Role role, Pings.Doubts doubts, int peers, int loops) {
            pings = new Pings(role, doubts, links.size(), TIMEOUT_MILLIS, nowMillis);
            intervalMillis = role.intervalMillis(peers, loops);
        }

        boolean isOverdue() {
            return pings.silentMillis(nowMillis, heardMillis) >= TIMEOUT_MILLIS;
        }
    }

    /** A node takes 8,192 connections, so a hundred nodes have at most 81 loops. */
    @ParameterizedTest
    @CsvSource({"2, 128", "8, 1", "29, 16", "99, 8", "99, 81"})
    void pingsGrowNeitherWithPeersNorWithLoops(int peers, int loops) {
        connect(peers, loops);

        int sent = run(Pings.INTERVAL_MILLIS_MAX);

        // With as many pongs, this leaves gossip and all else 60 of a node's 350 messages.
        assertThat(sent / (Pings.INTERVAL_MILLIS_MAX / 1000)).isLessThanOrEqualTo(145);
        assertThat(links).allMatch(link -> nowMillis - link.heardMillis <= link.intervalMillis && !link.isOverdue());
    }

    @Test
    void aRequestEndsARest() {
        connect(99, 2);
        Link link = links.getLast();
        link.isAnswered = false;
        run(TIMEOUT_MILLIS);
        assertThat(link.pings.rests(nowMillis)).isTrue();

        link.pings.asks(nowMillis);

        run(TIMEOUT_MILLIS - Pings.PULSE_MILLIS);
        assertThat(link.isOverdue()).isFalse();
        run(Pings.PULSE_MILLIS);
        assertThat(link.isOverdue()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2, 650", "99, 2600"})
    void allLoopsMissAnIdlePeerThatFallsSilent(int peers, int withinMillis) {
        connect(peers, 8);

        links.forEach(link -> link.isAnswered = false);
        run(withinMillis);

        assertThat(links).allMatch(Link::isOverdue);
    }

    private void connect(int peers, int loops) {
        for (int peer = 0; peer < peers; peer++) {
            Pings.Doubts doubts = new Pings.Doubts();
            links.add(new Link(Pings.Role.CONTROL, doubts, peers, loops));
            for (int loop = 0; loop < loops; loop++) {
                links.add(new Link(loop == 0 ? Pings.Role.FIRST_LOOP : Pings.Role.OTHER_LOOP, doubts, peers, loops));
            }
        }
        run(1000);
    }

    /** Returns the number of pings. */
    private int run(int millis) {
        int sent = 0;
        for (int pulse = 0; pulse < millis / Pings.PULSE_MILLIS; pulse++) {
            nowMillis += Pings.PULSE_MILLIS;
            for (Link link : links) {
                if (link.pings.pulse(nowMillis, link.heardMillis, link.intervalMillis)) {
                    sent++;
                    link.heardMillis = link.isAnswered ? nowMillis : link.heardMillis;
                }
            }
        }
        return sent;
    }
}
