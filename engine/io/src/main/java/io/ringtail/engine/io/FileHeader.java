package io.ringtail.engine.io;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The first bytes of every file of Ringtail: what it is, which version of its format, whose, and which one.
 *
 * <pre>
 *   magic "RINGTAIL" (8) · file type, 4 ASCII characters (4) · format version (4)
 *   store id (8) · file id (8) · zero (4) · CRC32C of the 36 bytes before (4)
 * </pre>
 *
 * Integers are big endian. Every bit is either checked against a known value or covered by the checksum. The same for
 * all files, so that one tool can name any file and one test can cover all formats; see {@code docs/formats/files.md}.
 *
 * <p>Immutable.
 *
 * @param type four ASCII characters, such as {@code RLOG}
 * @param version of the type's format, from 1
 * @param storeId of the store that wrote it
 * @param fileId of the file within its type and store
 */
public record FileHeader(String type, int version, long storeId, long fileId) {
    /** Bytes. */
    public static final int SIZE = 40;

    private static final byte[] MAGIC = "RINGTAIL".getBytes(StandardCharsets.US_ASCII);
    private static final int TYPE_OFFSET = 8;
    private static final int VERSION_OFFSET = 12;
    private static final int ZERO_OFFSET = 32;
    private static final int CRC_OFFSET = 36;

    /** The bytes of a header. */
    public static byte[] encode(String type, int version, long storeId, long fileId) {
        byte[] name = type.getBytes(StandardCharsets.US_ASCII);
        if (name.length != 4) {
            throw new IllegalArgumentException("file type '" + type + "', must be 4 ASCII characters");
        }
        ByteBuffer header = ByteBuffer.allocate(SIZE).put(MAGIC).put(name).putInt(version);
        header.putLong(storeId).putLong(fileId);
        return header.putInt(CRC_OFFSET, Checksums.of(header.array(), 0, CRC_OFFSET)).array();
    }

    /**
     * Reads the header at the start of {@code bytes}.
     *
     * @param file for the error message only
     * @throws CorruptionException when the bytes are no header, naming the first offset that is wrong
     */
    public static FileHeader parse(byte[] bytes, Path file) throws CorruptionException {
        if (bytes.length < SIZE) {
            throw new CorruptionException(
                    file, bytes.length, "file header cut after " + bytes.length + " of " + SIZE + " bytes");
        }
        if (!Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new CorruptionException(file, 0, "not a file of Ringtail: it does not begin with RINGTAIL");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(VERSION_OFFSET);
        int stored = in.getInt(CRC_OFFSET);
        Checksums.require("file header", stored, Checksums.of(bytes, 0, CRC_OFFSET), file, CRC_OFFSET);
        if (in.getInt(ZERO_OFFSET) != 0) {
            throw new CorruptionException(file, ZERO_OFFSET, "file header field that must be zero is not");
        }
        String type = new String(bytes, TYPE_OFFSET, 4, StandardCharsets.US_ASCII);
        return new FileHeader(type, in.getInt(), in.getLong(), in.getLong());
    }

    /**
     * Checks that this is the header of a file of {@code expectedType}, in a version from 1 to {@code newestVersion}.
     *
     * @return this
     */
    public FileHeader require(String expectedType, int newestVersion, Path file) throws CorruptionException {
        if (!type.equals(expectedType)) {
            throw new CorruptionException(file, TYPE_OFFSET, "file type " + type + ", expected " + expectedType);
        }
        if (version < 1 || version > newestVersion) {
            String what = "format version " + version + " of " + type + ", this program reads 1 to " + newestVersion;
            throw version < 1
                    ? new CorruptionException(file, VERSION_OFFSET, what)
                    : CorruptionException.newerFormat(file, VERSION_OFFSET, what);
        }
        return this;
    }
}
