package io.ringtail.cluster.quorum;

import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Which of the other replicas a node reads from. */
class NearnessTest {
    private static final long WARM_UP_MILLIS = Nearness.WARM_UP_SECONDS * 1000;

    @Test
    void whoHasJustComeIsNotReadFromBeforeItHadTimeToWarmUp() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            world.slow(1, 2, 5);
            askedFor(world, 1);
            world.pass(WARM_UP_MILLIS);
            askedFor(world, 100);
            assertThat(askedFor(world, 20)).as("the faster of the two").isEqualTo("0 by 2, 20 by 3");
            world.isolate(3);
            world.heal();
            world.slow(1, 2, 5);
            assertThat(askedFor(world, 20)).as("the faster one has just come back").isEqualTo("20 by 2, 0 by 3");
            world.pass(WARM_UP_MILLIS);
            assertThat(askedFor(world, 20)).as("it has been there for a while").isEqualTo("0 by 2, 20 by 3");
        }
    }

    private static String askedFor(QuorumWorld world, int reads) {
        world.sent.clear();
        for (int i = 0; i < reads; i++) {
            QuorumWorld.Result ignored = world.node(1).read(key("k"));
            world.pass(20);
        }
        return world.count("1>2 READ") + " by 2, " + world.count("1>3 READ") + " by 3";
    }
}
