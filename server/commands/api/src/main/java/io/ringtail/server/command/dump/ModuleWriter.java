package io.ringtail.server.command.dump;

/**
 * Writes the payload of a module's value. Ids, tags and numbers have the form of {@link RdbWriter}'s lengths.
 *
 * <pre>
 *   payload = 7 · id · { 2 · number | 5 · string } … · 0 · footer
 * </pre>
 *
 * Made for one value and dropped with it.
 */
public final class ModuleWriter {
    static final int END = 0;
    static final int UNSIGNED = 2;
    static final int STRING = 5;

    private final RdbWriter out = new RdbWriter(0);

    public ModuleWriter(ModuleId id) {
        out.type(ModuleId.RDB_TYPE);
        out.length(id.bits());
    }

    /** Writes any 64 bits. */
    public void unsigned(long number) {
        out.length(UNSIGNED);
        out.length(number);
    }

    public void string(byte[] value) {
        string(value, 0, value.length);
    }

    public void string(byte[] array, int offset, int size) {
        out.length(STRING);
        out.string(array, offset, size);
    }

    public RdbWriter finish() {
        out.length(END);
        return out.finish();
    }
}
