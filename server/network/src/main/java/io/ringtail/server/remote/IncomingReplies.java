package io.ringtail.server.remote;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.redis.ArrayRedisMessage;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.RedisArrayAggregator;
import io.netty.handler.codec.redis.RedisBulkStringAggregator;
import io.netty.handler.codec.redis.RedisCodecException;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import io.netty.util.ReferenceCountUtil;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyLimits;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the bytes of one connection into replies of RESP2, with Netty's codec-redis. The codec runs on the caller's
 * thread, because the tools wait for their replies anyway. Its buffers are on the heap, so nothing has to be closed.
 * Used by one thread at a time.
 */
final class IncomingReplies {
    private static final ReplyLimits LIMITS = ReplyLimits.DEFAULT;
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private final EmbeddedChannel codec = new EmbeddedChannel(
            new RedisDecoder(),
            new RedisBulkStringAggregator(),
            new RedisArrayAggregator(Integer.MAX_VALUE, LIMITS.maxDepth()));

    private long bytesSinceReply;

    IncomingReplies() {
        codec.config().setAllocator(HEAP);
    }

    /** @throws CodecException if the bytes are no replies */
    void feed(byte[] bytes, int count) {
        bytesSinceReply += count;
        if (bytesSinceReply > LIMITS.maxReplyBytes()) {
            throw new RedisCodecException("a reply of more than " + LIMITS.maxReplyBytes() + " bytes");
        }
        // The codec keeps slices, and the caller reads into the same array again.
        codec.writeInbound(Unpooled.copiedBuffer(bytes, 0, count));
    }

    /** Null until a reply has come whole. */
    @Nullable
    Reply next() {
        RedisMessage message = codec.readInbound();
        if (message == null) {
            return null;
        }
        bytesSinceReply = 0;
        try {
            return replyOf(message);
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private static Reply replyOf(RedisMessage message) {
        return switch (message) {
            case SimpleStringRedisMessage simple -> new Reply.SimpleString(simple.content());
            case ErrorRedisMessage error -> new Reply.Failure(error.content());
            case IntegerRedisMessage number -> new Reply.Int(number.value());
            case FullBulkStringRedisMessage bulk ->
                bulk.isNull() ? new Reply.Nil() : new Reply.Bulk(ByteBufUtil.getBytes(bulk.content()));
            case ArrayRedisMessage array ->
                array.isNull()
                        ? new Reply.Nil()
                        : new Reply.Array(array.children().stream()
                                .map(IncomingReplies::replyOf)
                                .toList());
            default -> throw new RedisCodecException("a message that is no reply");
        };
    }
}
