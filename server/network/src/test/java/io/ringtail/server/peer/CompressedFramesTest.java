package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.server.loop.Sockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class CompressedFramesTest {
    private static final int MESSAGE_SIZE_MAX = 4 << 20;

    private final ReceiveMemory memory = new ReceiveMemory(8 << 20);

    private ExpandingReader newReader() {
        ExpandingReader reader = new ExpandingReader(memory);
        reader.establish(MESSAGE_SIZE_MAX, true);
        return reader;
    }

    private static byte[] compressed(byte[] frames) {
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf plain = Unpooled.wrappedBuffer(frames); plain.isReadable(); ) {
            ByteBuf frame = CompressedFrames.compressPiece(plain, new CRC32C());
            all.writeBytes(frame);
            frame.release();
        }
        return ByteBufUtil.getBytes(all);
    }

    @Test
    void plainAndCompressedTurnsArriveWholeAndInOrder() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        EmbeddedChannel channel = new EmbeddedChannel();
        SendQueue queue = new SendQueue(channel, true);
        ExpandingReader reader = newReader();
        Queue<byte[]> sent = new ArrayDeque<>();
        long wireBytes = 0;
        for (int turn = 0; turn < 200; turn++) {
            if (random.nextBoolean()) {
                queue.compressTurn(new PeerMetrics.Link());
            }
            for (int i = random.nextInt(6); i >= 0; i--) {
                byte[] message = new byte[1 + random.nextInt(random.nextInt(20) == 0 ? 2 << 20 : 300)];
                random.nextBytes(message);
                Arrays.fill(message, 0, 1 + random.nextInt(message.length), (byte) 2);
                sent.add(message);
                queue.append(message, 0, message.length);
            }
            long expectedBytes = wireBytes + queue.flush();
            while (channel.readOutbound() instanceof ByteBuf out) {
                wireBytes += out.readableBytes();
                while (out.isReadable()) {
                    reader.feed(out.readSlice(1 + random.nextInt(Math.min(out.readableBytes(), 65_536))));
                    while (reader.next() instanceof FrameReader frame) {
                        assertThat(ByteBuffer.wrap(frame.payload(), frame.payloadOffset(), frame.payloadSize()))
                                .as("seed %d", seed)
                                .isEqualTo(ByteBuffer.wrap(sent.remove()));
                    }
                }
                out.release();
            }
            assertThat(sent).as("seed %d", seed).isEmpty();
            assertThat(wireBytes).as("seed %d", seed).isEqualTo(expectedBytes).isEqualTo(queue.appendedBytes());
        }
        reader.close();
        assertThat(memory.occupiedBytes()).as("seed %d", seed).isZero();
    }

    private void assertRefused(String reason, byte[]... frames) {
        ExpandingReader reader = newReader();
        reader.feed(Unpooled.wrappedBuffer(frames));
        assertThatThrownBy(reader::next).isInstanceOf(FrameException.class).hasMessageContaining(reason);
        assertThat(memory.occupiedBytes()).isZero();
    }

    @Test
    void wrongSizesAndWrongNestingAreRefused() {
        byte[] plain = RawPeer.framed(new byte[1000]);
        byte[] good = compressed(plain);
        ByteBuffer payload = ByteBuffer.allocate(good.length - Frames.HEADER_SIZE);
        payload.put(good, Frames.HEADER_SIZE, payload.capacity());
        for (int size : new int[] {-1, 0, CompressedFrames.PIECE_BYTES_MAX + 1, Integer.MAX_VALUE}) {
            assertRefused("1 to 65536", RawPeer.framed(payload.putInt(1, size).array()));
        }
        for (int size : new int[] {plain.length - 1, plain.length + 1}) {
            assertRefused(
                    "does not give", RawPeer.framed(payload.putInt(1, size).array()));
        }
        assertRefused("of 0 bytes", RawPeer.framed(new byte[] {Frames.COMPRESSED}));
        assertRefused("1 to " + MESSAGE_SIZE_MAX, compressed(RawPeer.framed(new byte[MESSAGE_SIZE_MAX + 1])));
        assertRefused("twice", compressed(good));
        assertRefused("plain frame", compressed(Arrays.copyOf(plain, 500)), plain);
    }

    private static RawPeer connect(PeerNode node, int version) throws IOException {
        Handshake.Hello old = RawPeer.hello(version);
        return RawPeer.connect(node.port)
                .greet(new Handshake.Hello(
                        1, version, Handshake.Purpose.DATA, false, old.identity(), old.nonce(), "test", null));
    }

    @Test
    void olderNodesGetPlainFrames() throws IOException {
        try (PeerNode node =
                        new PeerNode(PeerNode.options(1), 1, Sockets.best(), network -> network.compressTo(_ -> true));
                RawPeer older = connect(node, ProtocolVersion.COMPRESSED_FRAMES - 1);
                RawPeer newer = connect(node, ProtocolVersion.COMPRESSED_FRAMES)) {
            String text = "x".repeat(10_000);
            older.send(PeerNode.message(2, text));
            newer.send(PeerNode.message(2, text));

            assertThat(older.receive()).isEqualTo(PeerNode.message(3, text));
            assertThat(newer.receive()).startsWith(Frames.COMPRESSED).hasSizeLessThan(200);
        }
    }

    @Test
    void largeMessageWaitsForMemoryAndNeedsNoFurtherBytes() throws IOException {
        try (PeerNode node = new PeerNode(1, 1);
                RawPeer peer = connect(node, ProtocolVersion.COMPRESSED_FRAMES)) {
            ReceiveMemory shared = node.network.receiveMemory();
            int gibibytes = (int) (Runtime.getRuntime().maxMemory() >> 30) + 1;
            IntStream.range(0, gibibytes).forEach(_ -> shared.resizeAnyway(0, 1 << 30));
            long taken = shared.occupiedBytes();
            byte[] request = PeerNode.message(2, "x".repeat(MESSAGE_SIZE_MAX));
            peer.raw(compressed(RawPeer.framed(request)));
            await().until(() -> shared.occupiedBytes() > taken);
            assertThat(node.data.getFirst().on(shared::occupiedBytes) - taken).isLessThan(1 << 20);

            IntStream.range(0, gibibytes).forEach(_ -> shared.resizeAnyway(1 << 30, 0));

            assertThat(peer.receive()).hasSameSizeAs(request);
        }
    }
}
