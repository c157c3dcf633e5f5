package io.ringtail.cluster.quorum;

import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.quorum.QuorumWorld.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads of very many keys at a time, as one {@code MGET} asks for them. */
class ManyReadsTest {
    private static final int COUNT = 2 * Reads.MAX_BEGUN + 100;

    private final QuorumWorld world = new QuorumWorld(3);

    @AfterEach
    void close() {
        world.close();
    }

    private List<Result> readAll() {
        List<Result> results = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            for (QuorumWorld.Node node : world.nodes) {
                node.put(key("k" + i), hlc(0), "v" + i);
            }
        }
        for (int i = 0; i < COUNT; i++) {
            results.add(world.node(1).read(key("k" + i)));
        }
        return results;
    }

    private long askedBytes() {
        return world.sentBytes(1, 2) + world.sentBytes(1, 3);
    }

    @Test
    void thoseBeyondTheBoundBeginWhenOthersHaveEnded() {
        List<Result> results = readAll();
        assertThat(world.node(1).quorums.pendingReads()).isEqualTo(COUNT);
        world.pass(0);
        long askedFirst = askedBytes();
        world.pass(100);
        assertThat(askedFirst).as("bytes that ask for half of them").isBetween(1L, askedBytes() * 2 / 3);
        for (int i = 0; i < COUNT; i++) {
            assertThat(results.get(i).text()).isEqualTo("v" + i);
        }
        assertThat(world.node(1).quorums.pendingReads()).isZero();
    }

    @Test
    void thoseOfASlowMemberAreAskedOfOthers() {
        world.silence(2, 1);
        List<Result> results = readAll();
        world.pass(1500);
        for (int i = 0; i < COUNT; i++) {
            assertThat(results.get(i).text()).isEqualTo("v" + i);
        }
        assertThat(world.node(1).quorums.readsHedged()).isPositive();
        world.heal();
        world.pass(5000);
    }
}
