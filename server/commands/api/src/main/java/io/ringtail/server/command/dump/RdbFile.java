package io.ringtail.server.command.dump;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Cuts an RDB file into keys and the payloads that {@code RESTORE} takes. Values are not decoded: the server does that,
 * once. Stateless.
 *
 * <pre>
 *   file = { "REDIS" · 4 digits | "VALKEY" · 3 digits } · item … · FF · [ CRC-64 (8), from version 5 on; 0 for none ]
 *   item = opcode · its arguments | type · key · value
 * </pre>
 */
public final class RdbFile {
    public static final int LIBRARY = 0xF5;
    public static final int END_MILLIS = 0xFC;
    public static final int DATABASE = 0xFE;
    public static final int END_OF_FILE = 0xFF;

    private static final int SLOT_SIZES = 0xF4;
    private static final int MODULE_DATA = 0xF7;
    private static final int IDLE_TIME = 0xF8;
    private static final int FREQUENCY = 0xF9;
    private static final int PROPERTY = 0xFA;
    private static final int DATABASE_SIZES = 0xFB;
    private static final int END_SECONDS = 0xFD;
    private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

    /** Takes what a file holds, in its order. */
    public interface Visitor {
        default void database(long index) throws IOException {}

        /** @param endMillis 0 for never */
        default void key(byte[] key, long endMillis, byte[] payload) throws IOException {}

        /** Whether {@link #key} is to be given a value of a module. Otherwise the value is skipped. */
        default boolean takes(byte[] key, ModuleId id) throws IOException {
            return false;
        }

        /** Tells of data that a module keeps beside the keys. They are skipped. */
        default void moduleData(ModuleId id) {}

        default void library(byte[] code) throws IOException {}

        default void property(String name, byte[] value) throws IOException {}
    }

    private RdbFile() {}

    /** Whether an RDB file comes, and not commands. */
    public static boolean isNext(RdbInput in) throws IOException {
        return in.peek() == 'R' || in.peek() == 'V';
    }

    public static void read(RdbInput in, Visitor visitor) throws IOException {
        String magic = new String(in.bytes(9), US_ASCII);
        if (!magic.matches("(REDIS0|VALKEY)[0-9]{3}")) {
            throw in.damage("not an RDB file");
        }
        int version = Math.min(Integer.parseInt(magic.substring(6)), DumpPayload.MAX_VERSION);
        long endMillis = 0;
        for (int code = in.u8(); code != END_OF_FILE; code = in.u8()) {
            in.mark();
            switch (code) {
                case DATABASE -> visitor.database(in.length());
                case END_MILLIS -> endMillis = Math.max(1, in.littleEndian(8));
                case END_SECONDS -> endMillis = Math.max(1, 1000 * in.littleEndian(4));
                case LIBRARY -> visitor.library(in.string());
                case PROPERTY -> visitor.property(new String(in.string(), US_ASCII), in.string());
                case FREQUENCY -> in.skip(1);
                case IDLE_TIME -> in.skipLengths(1);
                case DATABASE_SIZES -> in.skipLengths(2);
                case SLOT_SIZES -> in.skipLengths(3);
                case MODULE_DATA -> {
                    visitor.moduleData(ModuleId.of(in.length()));
                    ValueExtent.skipModuleItems(in, false);
                }
                default -> {
                    readKey(in, code, version, endMillis, visitor);
                    endMillis = 0;
                }
            }
        }
        long computed = in.checksum();
        long stored = version < FIRST_VERSION_WITH_CHECKSUM ? 0 : in.littleEndian(8);
        if (stored != 0 && stored != computed) {
            throw in.damage("the checksum does not match the content");
        }
    }

    private static void readKey(RdbInput in, int type, int version, long endMillis, Visitor visitor)
            throws IOException {
        byte[] key = in.string();
        in.mark();
        boolean isTaken = true;
        if (type == DumpPayload.MODULE) {
            isTaken = visitor.takes(key, ModuleId.of(in.length()));
            ValueExtent.skipModuleItems(in, isTaken);
        } else if (!ValueExtent.skip(type, version, in)) {
            throw in.damage("the key " + printable(key) + " has the unknown type " + type);
        }
        if (isTaken) {
            visitor.key(key, endMillis, in.payload(type, version));
        }
    }

    /** The beginning of a key, quoted as {@code redis-cli} takes it. */
    public static String printable(byte[] key) {
        StringBuilder text = new StringBuilder("\"");
        for (byte each : Arrays.copyOf(key, Math.min(key.length, 100))) {
            boolean isPlain = each >= ' ' && each <= '~' && each != '"' && each != '\\';
            text.append(isPlain ? Character.toString(each) : "\\x" + HexFormat.of().toHexDigits(each));
        }
        return text.append('"').toString();
    }
}
