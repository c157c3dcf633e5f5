package io.ringtail.engine.io;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The last bytes of every sealed file of Ringtail: it says that the file is whole and will not change any more.
 *
 * <pre>
 *   content size (8) · file id (8) · content checksum (4) · magic "LIATGNIR" (8) · CRC32C of the 28 bytes before (4)
 * </pre>
 *
 * Integers are big endian. The content is everything before the footer, header included, so that the content size is
 * also the footer's offset and a file is {@code contentSize + SIZE} bytes long. What the content checksum covers is the
 * file type's business (all content, or the part that no other checksum covers). The file id repeats the header's.
 *
 * <p>Immutable.
 *
 * @param contentSize bytes before the footer
 * @param fileId as in the header
 * @param contentChecksum a CRC32C, over what the file type says
 */
public record FileFooter(long contentSize, long fileId, int contentChecksum) {
    /** Bytes. */
    public static final int SIZE = 32;

    private static final long MAGIC = ByteBuffer.wrap("LIATGNIR".getBytes(StandardCharsets.US_ASCII)).getLong();
    private static final int MAGIC_OFFSET = 20;
    private static final int CRC_OFFSET = 28;

    /** The bytes of a footer. */
    public static byte[] encode(long contentSize, long fileId, int contentChecksum) {
        ByteBuffer footer = ByteBuffer.allocate(SIZE);
        footer.putLong(contentSize).putLong(fileId).putInt(contentChecksum).putLong(MAGIC);
        return footer.putInt(Checksums.of(footer.array(), 0, CRC_OFFSET)).array();
    }

    /** Whether {@code bytes} begin with the magic and checksum of a footer, whatever it says. */
    public static boolean isFooter(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length >= SIZE
                && in.getLong(MAGIC_OFFSET) == MAGIC
                && in.getInt(CRC_OFFSET) == Checksums.of(bytes, 0, CRC_OFFSET);
    }

    /**
     * Whether a file that was whole when it was mapped still is: one that has been cut has zeros here, or cannot be
     * read. Reads eight bytes.
     */
    public static boolean isAtEndOf(Region file) {
        return file.getLong(file.size() - SIZE + MAGIC_OFFSET) == MAGIC;
    }

    /**
     * Reads the footer at the start of {@code bytes}, which were the last {@link #SIZE} bytes of a file of
     * {@code fileSize} bytes.
     *
     * @param file for the error message only
     * @throws CorruptionException when the bytes are no footer, or not that of a file of this size
     */
    public static FileFooter parse(byte[] bytes, Path file, long fileSize) throws CorruptionException {
        long offset = fileSize - SIZE;
        if (bytes.length < SIZE || offset < 0) {
            throw new CorruptionException(file, Math.max(0, offset), "file of " + fileSize + " bytes has no footer");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.getLong(MAGIC_OFFSET) != MAGIC) {
            throw new CorruptionException(file, offset, "no footer at the end: the file was cut or never sealed");
        }
        int stored = in.getInt(CRC_OFFSET);
        Checksums.require("file footer", stored, Checksums.of(bytes, 0, CRC_OFFSET), file, offset + CRC_OFFSET);
        long contentSize = in.getLong();
        if (contentSize != offset) {
            throw new CorruptionException(
                    file, offset, "footer is at " + offset + " but says the content is " + contentSize + " bytes");
        }
        return new FileFooter(contentSize, in.getLong(), in.getInt());
    }
}
