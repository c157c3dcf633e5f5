package io.ringtail.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The memory of large replies and requests is reused. */
class LargeBuffersTest {
    private final UnpooledByteBufAllocator pool = new UnpooledByteBufAllocator(true);

    @Test
    void pooledWriterWritesTheSameBytesAndGivesAllBuffersBack() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        byte[] source = new byte[1 << 21];
        random.nextBytes(source);
        ReplyWriter plain = new ReplyWriter();
        ReplyWriter pooled = new ReplyWriter();
        pooled.usePool(pool);
        for (int step = 0; step < 1500; step++) {
            int size = random.nextInt(1 << random.nextInt(22));
            int mark = random.nextInt(plain.size() + 1);
            Consumer<ReplyWriter> action = switch (random.nextInt(8)) {
                case 0 -> writer -> writer.rollback(mark);
                case 1 -> writer -> writer.error("ERR " + "x".repeat(size / 16));
                case 2 -> writer -> writer.raw(source, 0, size);
                default -> writer -> writer.bulk(source, 1, size);
            };
            action.accept(plain);
            action.accept(pooled);
            if (mark < plain.size()) {
                assertThat(pooled.isErrorAt(mark)).as("seed %d", seed).isEqualTo(plain.isErrorAt(mark));
            }
            if (plain.size() > 0 && random.nextInt(10) == 0) {
                byte[] got = random.nextBoolean() ? pooled.takeBytes() : drained(pooled);
                assertThat(Arrays.mismatch(got, drained(plain)))
                        .as("seed %d", seed)
                        .isEqualTo(-1);
            }
        }
        pooled.bulk(source);
        pooled.release();
        assertThat(pool.metric().usedDirectMemory()).isZero();
    }

    @Test
    void largeStringAndShortRepliesLeaveInOneDirectBuffer() {
        ReplyWriter writer = new ReplyWriter();
        writer.usePool(pool);
        writer.ok();
        writer.bulk(new byte[300_000]);
        writer.ok();
        ByteBuf out = Objects.requireNonNull(writer.drain(pool));
        assertThat(out.isDirect()).isTrue();
        assertThat(out.nioBufferCount()).isOne();
        out.release();
    }

    @Test
    void arrayOfLargeRequestsStaysOnlyWhileTheyKeepComing() throws ProtocolException {
        RequestDecoder decoder = new RequestDecoder(ProtocolLimits.DEFAULT);
        Request request = new Request();
        String large = "*1\r\n$200000\r\n" + "x".repeat(200_000) + "\r\n";
        decode(decoder, request, large);
        assertThat(decoder.capacityBytes()).isZero();
        decode(decoder, request, large);
        assertThat(decoder.capacityBytes()).isGreaterThan(200_000);
        for (int i = 0; i < RequestDecoder.REMEMBERED_ROUNDS; i++) {
            decode(decoder, request, "PING\r\n");
        }
        assertThat(decoder.capacityBytes()).isLessThanOrEqualTo(RequestDecoder.KEPT_BYTES);
    }

    private static void decode(RequestDecoder decoder, Request request, String text) throws ProtocolException {
        decoder.feed(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII)));
        assertThat(decoder.next(request)).isTrue();
        assertThat(decoder.next(request)).isFalse();
    }

    private byte[] drained(ReplyWriter writer) {
        ByteBuf out = Objects.requireNonNull(writer.drain(pool));
        byte[] bytes = ByteBufUtil.getBytes(out);
        out.release();
        return bytes;
    }
}
