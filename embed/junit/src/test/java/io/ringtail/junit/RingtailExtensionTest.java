package io.ringtail.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.testkit.engine.EventConditions.event;
import static org.junit.platform.testkit.engine.EventConditions.finishedWithFailure;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.message;

import io.ringtail.embed.Ringtail;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;
import redis.clients.jedis.RedisClient;

/** Runs classes of tests as JUnit does. Those have to pass, and are not found by themselves. */
class RingtailExtensionTest {
    private static final int PATIENCE_SECONDS = 300;

    private static EngineExecutionResults run(Class<?>... classes) {
        EngineTestKit.Builder kit = EngineTestKit.engine("junit-jupiter")
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.mode.classes.default", "concurrent")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "2");
        for (Class<?> each : classes) {
            kit.selectors(selectClass(each));
        }
        return kit.execute();
    }

    private static long add(Ringtail node, String member) {
        try (RedisClient client = RedisClient.create(node.uri())) {
            client.sadd("members", member);
            return client.scard("members");
        }
    }

    @Test
    void classHasOneNodeWhichIsEmptyForEachTest() {
        OneNode.PORTS.clear();
        run(OneNode.class).testEvents().assertStatistics(stats -> stats.succeeded(3).failed(0));
        assertThat(OneNode.PORTS).hasSize(1);
        assertThatThrownBy(OneNode.ringtail::node).isInstanceOf(IllegalStateException.class);
    }

    static class OneNode {
        static final Set<Integer> PORTS = ConcurrentHashMap.newKeySet();

        @RegisterExtension
        static final RingtailExtension ringtail = new RingtailExtension(Ringtail.builder().setting("appendfsync", "no"));

        @BeforeAll
        static void isThere() {
            assertThat(add(ringtail.node(), "of all")).isEqualTo(1);
        }

        @BeforeEach
        void isEmpty(Ringtail injected) {
            assertThat(injected).isSameAs(ringtail.node());
            assertThat(add(injected, "of each")).isEqualTo(1);
        }

        @Test
        void first() {
            PORTS.add(ringtail.port());
            assertThat(add(ringtail.node(), "first")).isEqualTo(2);
        }

        @Test
        void second() {
            PORTS.add(ringtail.port());
            assertThat(add(ringtail.node(), "second")).isEqualTo(2);
        }

        @Nested
        class Inner {
            @Test
            void third() {
                PORTS.add(ringtail.port());
                assertThat(add(ringtail.node(), "third")).isEqualTo(2);
            }
        }
    }

    @Test
    void classesThatRunInParallelHaveNodesOfTheirOwn() {
        run(OneOfTwo.class, OtherOfTwo.class).testEvents().assertStatistics(stats -> stats.succeeded(2).failed(0));
    }

    /** Each test puts something in, and looks when the other one has, too. */
    @ExtendWith(RingtailExtension.class)
    static class OneOfTwo {
        private static final CountDownLatch BOTH = new CountDownLatch(2);

        @Test
        void isAlone(Ringtail node) throws InterruptedException {
            assertThat(add(node, getClass().getName())).isEqualTo(1);
            BOTH.countDown();
            assertThat(BOTH.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(add(node, getClass().getName())).isEqualTo(1);
        }
    }

    static class OtherOfTwo extends OneOfTwo {}

    @Test
    void nodeInAFieldThatIsNotStaticIsForOneTest() {
        run(NodeForEach.class).testEvents().assertStatistics(stats -> stats.succeeded(2).failed(0));
    }

    static class NodeForEach {
        @RegisterExtension
        final RingtailExtension ringtail = new RingtailExtension();

        @Test
        void first() {
            assertThat(add(ringtail.node(), "first")).isEqualTo(1);
        }

        @Test
        void second() {
            assertThat(add(ringtail.node(), "second")).isEqualTo(1);
        }
    }

    @Test
    void testsThatWouldEmptyEachOthersNodeAreToldSo() {
        run(InParallel.class)
                .testEvents()
                .assertThatEvents()
                .haveAtLeastOne(event(finishedWithFailure(message(text -> text.contains("ExecutionMode.SAME_THREAD")))));
    }

    @ExtendWith(RingtailExtension.class)
    @Execution(ExecutionMode.CONCURRENT)
    static class InParallel {
        @Test
        void first(Ringtail node) {
            add(node, "first");
        }

        @Test
        void second(Ringtail node) {
            add(node, "second");
        }
    }

    @Test
    void classThatUsesTheNodeOfAnotherIsToldSo() {
        run(Sharing.class).testEvents().assertStatistics(stats -> stats.succeeded(1).failed(0));
    }

    static class Sharing {
        @RegisterExtension
        static final RingtailExtension ringtail = new RingtailExtension();

        @Test
        void nobodyElseCanMeanwhile() {
            run(SharingToo.class)
                    .containerEvents()
                    .assertThatEvents()
                    .haveExactly(1, event(finishedWithFailure(message(text -> text.contains("uses the same RingtailExtension")))));
            assertThat(add(ringtail.node(), "mine")).isEqualTo(1);
        }
    }

    static class SharingToo {
        @RegisterExtension
        static final RingtailExtension ringtail = Sharing.ringtail;

        @Test
        void isNotRun() {}
    }
}
