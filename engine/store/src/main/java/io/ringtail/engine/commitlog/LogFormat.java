package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.record.Key;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a segment, as {@code docs/formats/commit-log.md} specifies them; numbers only, no state.
 *
 * <pre>
 *   segment = file header (40) · salt (8) · CRC32C of the salt (4) · frame… · [ file footer (32) ]
 *   frame   = CRC32C of the rest (4) · size of the frame (4) · mark: position XOR salt (8)
 *             · synced position (8) · entry…
 *   entry   = 1 · varint key size · internal key · varint record size · record
 *           | 2 · database (1) · HLC (8)                     clear a database
 *           | 3 · position (8)                               where the frame before this segment's first one ended
 *           | 4 · varint key size · internal key · {@link PatchEntry}       change a part of a value
 *           | 5 · id (8) · size (4) · bytes                  a note
 *           | 6 · id (8) · offset (4)                        key and record as in entry 1, which stand in that note
 *           | 7 · varint key size · internal key · {@link HeaderEntry}      a header, whole or as a difference
 *           | 8 · varint key size · internal key · varint size · delta        change a resident tree
 *           | 9 · position (8)                               restart: no later difference has its base before this
 *           | 10 · id (8) · size (4) · {@link Abridgement}   a note whose headers are differences
 * </pre>
 */
final class LogFormat {
    static final String FILE_TYPE = "RLOG";
    /**
     * Version 2 has {@link #ENTRY_PATCH}, version 3 {@link #ENTRY_NOTE}, version 4 {@link #ENTRY_QUOTE}, version 5 the
     * entries from {@link #ENTRY_HEADER} on.
     */
    static final int VERSION = 5;

    static final int SALT_OFFSET = FileHeader.SIZE;
    static final int SALT_CRC_OFFSET = SALT_OFFSET + 8;
    /** Where the first frame starts. */
    static final int FRAMES_OFFSET = SALT_CRC_OFFSET + 4;

    static final int SIZE_OFFSET = 4;
    static final int MARK_OFFSET = 8;
    static final int SYNCED_OFFSET = 16;
    static final int FRAME_HEADER_SIZE = 24;

    static final byte ENTRY_RECORD = 1;
    static final byte ENTRY_CLEAR = 2;
    static final byte ENTRY_LINK = 3;
    static final byte ENTRY_PATCH = 4;
    static final byte ENTRY_NOTE = 5;
    static final byte ENTRY_QUOTE = 6;
    static final byte ENTRY_HEADER = 7;
    static final byte ENTRY_DELTA = 8;
    static final byte ENTRY_RESTART = 9;
    static final byte ENTRY_ABRIDGED_NOTE = 10;
    static final int NOTE_HEADER_SIZE = 13;
    static final int QUOTE_SIZE = 13;
    static final int CLEAR_SIZE = 10;
    static final int LINK_SIZE = 9;
    static final int RESTART_SIZE = 9;
    static final long NO_POSITION = -1;

    static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final String PREFIX = "log-";
    private static final String SUFFIX = ".rtl";
    private static final int DIGITS = 16;
    private static final Pattern SEGMENT_NAME = Pattern.compile(PREFIX + "([0-9]{" + DIGITS + "})" + Pattern.quote(SUFFIX));
    /** What {@link CommitLogRepair} adds to the name of a damaged segment. */
    static final String ASIDE = ".damaged";

    private LogFormat() {}

    static Path segmentFile(Path directory, long segmentId) {
        return directory.resolve(PREFIX + String.format(Locale.ROOT, "%0" + DIGITS + "d", segmentId) + SUFFIX);
    }

    /** The segment id in a file's name, or null when it is no segment's. */
    static @Nullable Long segmentId(Path file) {
        Matcher name = SEGMENT_NAME.matcher(String.valueOf(file.getFileName()));
        long id = name.matches() ? Long.parseLong(name.group(1)) : 0;
        return id >= 1 && id <= Integer.MAX_VALUE ? id : null;
    }

    /**
     * Whether a segment's name has other characters where its digits should be: those of the user's language, as
     * version 0.1 wrote them under some locales. What they are is not looked at, since a process whose locale has no
     * such characters reads others in their place; the file's header has the id.
     */
    static boolean isMisnamed(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.length() > PREFIX.length() + SUFFIX.length()
                && name.startsWith(PREFIX)
                && name.endsWith(SUFFIX)
                && name.substring(PREFIX.length(), name.length() - SUFFIX.length()).chars().allMatch(c -> c > 0x7F);
    }

    /** Whether {@link CommitLogRepair} has set a damaged segment aside under this name. */
    static boolean isSetAside(Path file) {
        return String.valueOf(file.getFileName()).endsWith(ASIDE);
    }

    /** Everything of a segment before its first frame. */
    static byte[] segmentStart(long storeId, long segmentId, long salt, int dataVersion) {
        int version = DataVersion.inHeader(dataVersion, VERSION);
        byte[] start = new byte[FRAMES_OFFSET];
        System.arraycopy(
                FileHeader.encode(FILE_TYPE, version, storeId, segmentId), 0, start, 0, FileHeader.SIZE);
        LONG.set(start, SALT_OFFSET, salt);
        INT.set(start, SALT_CRC_OFFSET, saltCrc(start));
        return start;
    }

    static int saltCrc(byte[] start) {
        return Checksums.of(start, SALT_OFFSET, 8);
    }

    /** Whether the bytes are an internal key, so that {@link Key#setEncoded} can read them. */
    static boolean isKey(byte[] bytes, int offset, int size) {
        int at = offset + Key.PREFIX_SIZE;
        int end = offset + size;
        int userKeySize = 0;
        for (int shift = 0; shift <= 14; shift += 7) {
            if (at >= end) {
                return false;
            }
            byte b = bytes[at++];
            userKeySize |= (b & 0x7F) << shift;
            if (b >= 0) {
                return userKeySize <= Key.MAX_USER_KEY_SIZE && userKeySize <= end - at;
            }
        }
        return false;
    }

    /** The varint at {@code at}, or -1 when it is none, or not in its shortest form. */
    static int varint(byte[] bytes, int at, int end) {
        int value = 0;
        for (int shift = 0; shift <= 28 && at < end; shift += 7) {
            byte b = bytes[at++];
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                boolean shortest = shift == 0 || b != 0;
                return shortest && (shift < 28 || b < 8) ? value : -1;
            }
        }
        return -1;
    }
}
