package io.ringtail.server.command.dump;

import java.util.Optional;

/**
 * What the payload of a module begins with. In its 64 bits, each of the nine characters of the name has six bits, and
 * the version of the encoding has the lowest ten.
 */
public record ModuleId(String name, int version) {
    /** The first byte of a payload that a module has written. */
    static final int RDB_TYPE = 7;

    private static final String CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int NAME_SIZE = 9;
    private static final int CHARACTER_BITS = 6;
    private static final int VERSION_BITS = 10;

    public ModuleId {
        boolean isName = name.length() == NAME_SIZE && name.chars().allMatch(c -> CHARACTERS.indexOf(c) >= 0);
        if (!isName || version >>> VERSION_BITS != 0) {
            throw new IllegalArgumentException("no id of a module: " + name + ", version " + version);
        }
    }

    /** The id of a whole {@link DumpPayload}; empty if the value is not one of a module. */
    public static Optional<ModuleId> ofPayload(byte[] payload) {
        return payload[0] == RDB_TYPE
                ? Optional.of(of(new RdbReader(payload, 1, payload.length, _ -> {}).unsigned()))
                : Optional.empty();
    }

    static ModuleId of(long bits) {
        char[] name = new char[NAME_SIZE];
        for (int i = 0; i < NAME_SIZE; i++) {
            name[i] = CHARACTERS.charAt((int) (bits << i * CHARACTER_BITS >>> Long.SIZE - CHARACTER_BITS));
        }
        return new ModuleId(new String(name), (int) (bits & (1 << VERSION_BITS) - 1));
    }

    long bits() {
        long bits = 0;
        for (int i = 0; i < NAME_SIZE; i++) {
            bits = bits << CHARACTER_BITS | CHARACTERS.indexOf(name.charAt(i));
        }
        return bits << VERSION_BITS | version;
    }
}
