package io.ringtail.server.conversation;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ringtail.cluster.transport.Timers;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CorkTest {
    private final StringBuilder pending = new StringBuilder();
    private final List<String> writes = new ArrayList<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final Cork cork = new Cork(wire(), new Timers() {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void schedule(Runnable step, long delayMillis) {
            timers.add(step);
        }
    });

    private Wire wire() {
        return (Wire) Proxy.newProxyInstance(
                Wire.class.getClassLoader(), new Class<?>[] {Wire.class}, (_, method, arguments) -> {
                    return switch (method.getName()) {
                        case "write" -> pending.append(((ByteBuf) arguments[0]).toString(US_ASCII));
                        case "send" -> {
                            writes.add(pending + ((ByteBuf) arguments[0]).toString(US_ASCII));
                            yield pending.delete(0, pending.length());
                        }
                        case "pendingBytes" -> (long) pending.length();
                        case "isOpen" -> true;
                        default -> throw new UnsupportedOperationException(method.getName());
                    };
                });
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, US_ASCII);
    }

    @Test
    void heldRepliesLeaveWithTheLastInOneWrite() {
        cork.hold(bytes("a"));
        cork.hold(bytes("b"));
        cork.send(bytes("c"));
        timers.remove().run();

        assertThat(writes).containsExactly("abc");
        assertThat(timers).isEmpty();
    }

    @Test
    void aTimerSendsEachReplyThatNoOtherFollows() {
        cork.hold(bytes("a"));
        timers.remove().run();
        cork.hold(bytes("b"));
        timers.remove().run();

        assertThat(writes).containsExactly("a", "b");
    }

    @Test
    void theTimerOfAnEarlierPipelineSplitsNoLaterOne() {
        cork.hold(bytes("a"));
        cork.send(bytes("b"));
        cork.hold(bytes("c"));
        timers.remove().run();
        cork.send(bytes("d"));

        assertThat(writes).containsExactly("ab", "cd");
    }

    @Test
    void manyBytesAreNotHeld() {
        String large = "x".repeat(Cork.BYTES_MAX - 1);
        cork.hold(bytes("a"));
        cork.hold(bytes(large));

        assertThat(writes).containsExactly("a" + large);
        assertThat(cork.holdsAny()).isFalse();
    }
}
