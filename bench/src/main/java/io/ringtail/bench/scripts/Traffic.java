package io.ringtail.bench.scripts;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.client.RequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that each keep one batch of commands under way, all of which answer a number, and subscribers that read what
 * is published. One thread drives them all, and only counts bytes and lines. Confined to that thread.
 */
final class Traffic implements Closeable {
    private static final int SILENCE_MILLIS = 30_000;

    private static final class Sender {
        final SocketChannel channel;
        int awaited;

        Sender(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private final int port;
    private final Selector selector = Selector.open();
    private final List<Sender> senders = new ArrayList<>();
    private final ByteBuffer in = ByteBuffer.allocateDirect(256 << 10);
    private final ByteBuffer out = ByteBuffer.allocateDirect(64 << 10);
    private long unheardBytes;

    Traffic(int port) throws IOException {
        this.port = port;
    }

    static byte[] encode(String... words) {
        ByteBuf encoded = Unpooled.buffer();
        RequestEncoder.encode(encoded, words);
        return ByteBufUtil.getBytes(encoded);
    }

    private SocketChannel connect() throws IOException {
        return SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    void addSender() throws IOException {
        Sender sender = new Sender(connect());
        senders.add(sender);
        sender.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, sender);
    }

    void addSubscriber(String channelName) throws IOException {
        SocketChannel channel = connect();
        channel.write(ByteBuffer.wrap(encode("SUBSCRIBE", channelName)));
        channel.socket().getInputStream().skipNBytes(encode("subscribe", channelName).length + ":1\r\n".length());
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    }

    /**
     * Sends a command for a while, and waits until subscribers have all that they are owed.
     *
     * @param heardBytes that all subscribers together get for one command
     * @return how many commands there were
     */
    long run(byte[] command, int pipeline, long heardBytes, double seconds) throws IOException {
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        long batches = senders.size();
        int active = senders.size();
        for (Sender sender : senders) {
            send(sender, command, pipeline, heardBytes);
        }
        while (active > 0 || unheardBytes != 0) {
            if (selector.select(SILENCE_MILLIS) == 0) {
                throw new IOException("the server owes " + active + " replies and " + unheardBytes + " bytes");
            }
            boolean goesOn = System.nanoTime() - endNanos < 0;
            for (SelectionKey key : selector.selectedKeys()) {
                boolean isAnswered = read(key);
                if (isAnswered && goesOn) {
                    send((Sender) key.attachment(), command, pipeline, heardBytes);
                    batches++;
                } else if (isAnswered) {
                    active--;
                }
            }
            selector.selectedKeys().clear();
        }
        return batches * pipeline;
    }

    private void send(Sender sender, byte[] command, int pipeline, long heardBytes) throws IOException {
        out.clear();
        for (int i = 0; i < pipeline; i++) {
            out.put(command);
        }
        for (out.flip(); out.hasRemaining(); ) {
            sender.channel.write(out);
        }
        sender.awaited = pipeline;
        unheardBytes += pipeline * heardBytes;
    }

    /** Returns whether a sender has all its replies. */
    private boolean read(SelectionKey key) throws IOException {
        int size = ((SocketChannel) key.channel()).read(in.clear());
        if (size < 0) {
            throw new IOException("the server has closed a connection");
        }
        if (!(key.attachment() instanceof Sender sender)) {
            unheardBytes -= size;
            return false;
        }
        for (int i = 0; i < size; i++) {
            if (in.get(i) == '-') {
                throw new IOException("a command was answered " + StandardCharsets.UTF_8.decode(in.flip().position(i)));
            }
            sender.awaited -= in.get(i) == '\n' ? 1 : 0;
        }
        return size > 0 && sender.awaited == 0;
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : List.copyOf(selector.keys())) {
            key.channel().close();
        }
        selector.close();
    }
}
