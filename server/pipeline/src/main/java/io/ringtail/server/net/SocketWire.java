package io.ringtail.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.ringtail.server.conversation.Conversation;
import io.ringtail.server.conversation.EventLoopContext;
import io.ringtail.server.conversation.Wire;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.loop.DirectSocket;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.security.Logins;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Joins a client's channel to its {@link Conversation}. Made for each channel; confined to its event loop. */
final class SocketWire extends ChannelInboundHandlerAdapter implements Wire {
    /** How long what a client sends after a protocol error is read and dropped. */
    private static final int LINGER_MILLIS = 10_000;

    private final Channel channel;
    private final Sessions sessions;
    private final Logins logins;
    private final Conversation conversation;
    private final ReadingWatch reading;
    private final DirectSocket socket;
    private final SharedReceiveBuffer shared;
    /** Both ends of a connection by the Unix socket, as Redis names them; null for TCP. */
    private final @Nullable String unixAddress;

    /** Null without TLS. */
    private final @Nullable TlsRecords records;

    private boolean wasActive;

    /** @param socketPath of the Unix socket by which the client has come; null for TCP */
    SocketWire(EventLoopContext context, Channel channel, boolean authenticated, @Nullable String socketPath) {
        this.channel = channel;
        unixAddress = socketPath == null ? null : socketPath + ":0";
        boolean isPlain = channel.pipeline().get(TlsGate.class) == null;
        socket = new DirectSocket(channel, isPlain);
        shared = context.receiveBuffer;
        sessions = context.services.sessions();
        logins = context.services.security().logins();
        conversation = new Conversation(context, this, authenticated);
        reading = new ReadingWatch(channel, conversation::answerOn);
        channel.config().setRecvByteBufAllocator(context.receiveBuffer.limitedTo(conversation::readBytes));
        records = isPlain ? null : new TlsRecords(() -> conversation.received(Unpooled.EMPTY_BUFFER));
        if (records != null) {
            channel.pipeline().addFirst(records);
        }
    }

    Session session() {
        return conversation.session();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        wasActive = true;
        conversation.opened();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (!wasActive) {
            // Gone before it was there: the place taken for it is given back here.
            sessions.leave();
            logins.end(session());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        conversation.closed();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        conversation.received((ByteBuf) message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            conversation.inputEnded();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            conversation.answerOn();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        conversation.inputFailed(cause);
    }

    @Override
    public String peer() {
        return unixAddress == null ? Addresses.text(channel.remoteAddress()) : unixAddress;
    }

    @Override
    public String local() {
        return unixAddress == null ? Addresses.text(channel.localAddress()) : unixAddress;
    }

    @Override
    public boolean isUnixSocket() {
        return unixAddress != null;
    }

    @Override
    public ByteBufAllocator allocator() {
        return channel.alloc();
    }

    @Override
    public void write(ByteBuf replies) {
        reading.wrote(replies.readableBytes());
        if (replies instanceof CompositeByteBuf parts) {
            // Each is copied to direct memory: of a whole that would be one piece as large.
            for (int i = 0; i < parts.numComponents(); i++) {
                channel.write(parts.component(i).retainedSlice(), channel.voidPromise());
            }
            parts.release();
        } else {
            channel.write(replies, channel.voidPromise());
        }
    }

    @Override
    public void send(ByteBuf replies) {
        if (socket.isClear()) {
            try {
                reading.wrote(socket.trySend(replies, shared));
            } catch (IOException e) {
                replies.clear();
                conversation.failed(e);
            }
        }
        if (replies.isReadable() || pendingBytes() > 0) {
            write(replies);
            channel.flush();
        } else {
            replies.release();
        }
    }

    @Override
    public long pendingBytes() {
        return socket.pendingBytes();
    }

    @Override
    public int undecodedBytes() {
        return records == null ? 0 : records.heldBytes();
    }

    @Override
    public void reads(boolean reads) {
        if (channel.config().isAutoRead() != reads && channel.isActive()
                && !(channel instanceof DuplexChannel duplex && duplex.isInputShutdown())) {
            channel.config().setAutoRead(reads);
        }
    }

    @Override
    public boolean mayRead() {
        return reading.mayRead();
    }

    @Override
    public boolean mayAnswer(int requestBytes) {
        return reading.mayAnswer(requestBytes);
    }

    @Override
    public void watchReading() {
        reading.begin();
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void closeWhenSent(boolean lingers) {
        if (lingers && channel instanceof DuplexChannel duplex) {
            linger(duplex);
        } else {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /**
     * A socket that is closed while there is something to read resets the connection, and the client never sees the
     * error: so what it still sends is read and dropped, for a while.
     */
    private void linger(DuplexChannel duplex) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (sent.isSuccess() && channel.isOpen()) {
                ChannelFuture ignored = duplex.shutdownOutput();
                channel.config().setAutoRead(true);
                channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                channel.close();
            }
        });
    }
}
