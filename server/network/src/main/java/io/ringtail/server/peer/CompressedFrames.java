package io.ringtail.server.peer;

import io.netty.buffer.ByteBuf;
import java.util.zip.CRC32C;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/**
 * Frames that carry a <i>piece</i> of a run of other frames. Safe for concurrent use.
 *
 * <pre>
 *   payload = FE · size of the piece (4) · LZ4 block
 * </pre>
 *
 * <p>Pieces ignore the bounds of messages. So the small messages of a turn are compressed together, and a large message
 * needs no second array of its size.
 */
final class CompressedFrames {
    static final int PIECE_BYTES_MAX = 64 << 10;

    private static final int PREFIX_SIZE = 1 + Integer.BYTES;
    private static final LZ4Compressor COMPRESSOR = LZ4Factory.fastestInstance().fastCompressor();
    /** Checks the bounds of its input and of its output. */
    private static final LZ4SafeDecompressor DECOMPRESSOR =
            LZ4Factory.fastestInstance().safeDecompressor();

    private CompressedFrames() {}

    /** Takes the next piece from {@code plain}. The caller owns the returned frame. */
    static ByteBuf compressPiece(ByteBuf plain, CRC32C crc) {
        int pieceSize = Math.min(plain.readableBytes(), PIECE_BYTES_MAX);
        int blockOffset = Frames.HEADER_SIZE + PREFIX_SIZE;
        int capacity = COMPRESSOR.maxCompressedLength(pieceSize);
        ByteBuf frame = plain.alloc().directBuffer(blockOffset + capacity);
        int blockSize = COMPRESSOR.compress(
                plain.nioBuffer(), 0, pieceSize, frame.nioBuffer(blockOffset, capacity), 0, capacity);
        plain.skipBytes(pieceSize);
        frame.writeInt(PREFIX_SIZE + blockSize)
                .writeInt(0)
                .writeByte(Frames.COMPRESSED)
                .writeInt(pieceSize);
        crc.reset();
        crc.update(frame.nioBuffer(Frames.HEADER_SIZE, PREFIX_SIZE + blockSize));
        frame.setInt(Integer.BYTES, (int) crc.getValue());
        try {
            // The bound of a send queue counts bytes, so a waiting frame must not keep its spare capacity.
            return frame.copy(0, blockOffset + blockSize);
        } finally {
            frame.release();
        }
    }

    static int pieceSize(byte[] payload, int offset, int size) {
        int pieceSize = size > PREFIX_SIZE ? Frames.intAt(payload, offset + 1) : 0;
        if (pieceSize < 1 || pieceSize > PIECE_BYTES_MAX) {
            throw new FrameException("a compressed piece of " + Integer.toUnsignedString(pieceSize) + " bytes, 1 to "
                    + PIECE_BYTES_MAX + " are taken");
        }
        return pieceSize;
    }

    /** Writes exactly {@link #pieceSize} bytes. */
    static void expand(byte[] payload, int offset, int size, byte[] target, int targetOffset) {
        int pieceSize = pieceSize(payload, offset, size);
        int expanded;
        try {
            expanded = DECOMPRESSOR.decompress(
                    payload, offset + PREFIX_SIZE, size - PREFIX_SIZE, target, targetOffset, pieceSize);
        } catch (LZ4Exception e) {
            expanded = -1;
        }
        if (expanded != pieceSize) {
            throw new FrameException("a compressed piece that does not give its " + pieceSize + " bytes");
        }
    }
}
