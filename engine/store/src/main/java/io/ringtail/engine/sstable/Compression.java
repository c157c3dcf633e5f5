package io.ringtail.engine.sstable;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/** How a block is stored; the {@link #id} stands in the block's header. Immutable, safe for concurrent use. */
public enum Compression {
    NONE(0),
    LZ4(1),
    ZSTD(2);

    /** A class of its own, so that the native code is loaded with the first block and not with this enum. */
    private static final class Lz4 {
        static final LZ4Compressor COMPRESSOR = LZ4Factory.fastestInstance().fastCompressor();
        /** The decompressor that checks its input's bounds as well as its output's. */
        static final LZ4SafeDecompressor DECOMPRESSOR = LZ4Factory.fastestInstance().safeDecompressor();
    }

    private final byte id;

    Compression(int id) {
        this.id = (byte) id;
    }

    public byte id() {
        return id;
    }

    /**
     * Sees to it that blocks can be compressed so, before any has to be.
     *
     * @param storeDirectory of the machine's own file system, where native code is unpacked for a moment when the
     * temporary directory will not do
     * @throws IOException when they cannot
     */
    public void prepare(Path storeDirectory) throws IOException {
        ZstdLibrary.offer(storeDirectory);
        if (this == ZSTD) {
            ZstdLibrary.load();
        }
    }

    /**
     * Loads the native code of LZ4 now. Without this, the first block loads it. A thread that needs it meanwhile waits.
     */
    public static void loadLz4() {
        int ignored = Lz4.COMPRESSOR.maxCompressedLength(0);
    }

    /** For blocks of tables that were written with another setting than today's, too. */
    private static void loadZstd() {
        try {
            ZstdLibrary.require();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The greatest size {@code rawSize} bytes can take when compressed. */
    int bound(int rawSize) {
        return switch (this) {
            case NONE -> rawSize;
            case LZ4 -> Lz4.COMPRESSOR.maxCompressedLength(rawSize);
            case ZSTD -> {
                loadZstd();
                yield Math.toIntExact(Zstd.compressBound(rawSize));
            }
        };
    }

    /** Compresses into {@code target[targetOffset …]}, which has room for {@link #bound}; returns the size. */
    int compress(byte[] raw, int rawSize, byte[] target, int targetOffset, int zstdLevel) {
        return switch (this) {
            case NONE -> {
                System.arraycopy(raw, 0, target, targetOffset, rawSize);
                yield rawSize;
            }
            case LZ4 -> Lz4.COMPRESSOR.compress(raw, 0, rawSize, target, targetOffset, target.length - targetOffset);
            case ZSTD ->
                Math.toIntExact(Zstd.compressByteArray(
                        target, targetOffset, target.length - targetOffset, raw, 0, rawSize, zstdLevel));
        };
    }

    /** Whether {@code stored} of the stored form gave exactly {@code rawSize} bytes at {@code target[0 …]}. */
    static boolean decompress(byte id, byte[] stored, int offset, int size, byte[] target, int rawSize) {
        try {
            return switch (id) {
                case 1 -> Lz4.DECOMPRESSOR.decompress(stored, offset, size, target, 0, rawSize) == rawSize;
                case 2 -> {
                    loadZstd();
                    yield Zstd.decompressByteArray(target, 0, rawSize, stored, offset, size) == rawSize;
                }
                default -> false;
            };
        } catch (LZ4Exception | ZstdException e) {
            return false;
        }
    }
}
