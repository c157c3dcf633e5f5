package io.ringtail.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a client's socket and TLS, and passes on whole records only. TLS would keep the beginning of a record
 * in a large buffer that nobody counts, and would read on while the connection has to wait. Bytes that are no TLS pass
 * unchanged. Confined to the event loop.
 */
final class TlsRecords extends ChannelDuplexHandler {
    /** Type (1), version (2), size of the rest (2). */
    private static final int HEADER_BYTES = 5;

    private static final int SIZE_OFFSET = 3;
    private static final int TYPE_MIN = 20;
    private static final int TYPE_MAX = 24;

    private final Runnable recordBegun;
    private @Nullable ByteBuf begun;
    private boolean isTls = true;

    /** @param recordBegun is run when a read has ended within a record, after the handshake */
    TlsRecords(Runnable recordBegun) {
        this.recordBegun = recordBegun;
    }

    int heldBytes() {
        return begun == null ? 0 : begun.readableBytes();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            while (in.isReadable() && !context.isRemoved()) {
                ByteBuf whole = begun == null ? takeWhole(in) : complete(begun, in);
                if (whole != null) {
                    context.fireChannelRead(whole);
                }
            }
        } finally {
            in.release();
        }
        if (begun != null
                && context.pipeline().get(SslHandler.class) instanceof SslHandler tls
                && tls.handshakeFuture().isSuccess()) {
            recordBegun.run();
        }
    }

    private @Nullable ByteBuf takeWhole(ByteBuf in) {
        int end = in.readerIndex();
        isTls &= in.getByte(end) >= TYPE_MIN && in.getByte(end) <= TYPE_MAX;
        if (!isTls) {
            return copyOfRest(in);
        }
        while (end + recordBytes(in, end) <= in.writerIndex()) {
            end += recordBytes(in, end);
        }
        if (end > in.readerIndex()) {
            return in.readRetainedSlice(end - in.readerIndex());
        }
        begun = copyOfRest(in);
        return null;
    }

    /** The buffer that was read into belongs to the whole loop. */
    private static ByteBuf copyOfRest(ByteBuf in) {
        return PooledByteBufAllocator.DEFAULT.directBuffer(in.readableBytes()).writeBytes(in);
    }

    private @Nullable ByteBuf complete(ByteBuf record, ByteBuf in) {
        record.writeBytes(in, Math.min(in.readableBytes(), recordBytes(record, 0) - record.writerIndex()));
        if (record.writerIndex() < recordBytes(record, 0)) {
            return null;
        }
        begun = null;
        return record;
    }

    /** The size of the record at {@code offset}; that of a header while the header is not whole. */
    private static int recordBytes(ByteBuf bytes, int offset) {
        boolean hasHeader = offset + HEADER_BYTES <= bytes.writerIndex();
        return HEADER_BYTES + (hasHeader ? bytes.getUnsignedShort(offset + SIZE_OFFSET) : 0);
    }

    @Override
    public void read(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ReferenceCountUtil.release(begun);
        begun = null;
    }
}
