package io.ringtail.server.command.dump;

/**
 * Reads what {@link ModuleWriter} writes, from bytes that may be anything. A method throws {@code BAD_FORMAT} if
 * another item comes than it was asked for. Made for one value and dropped with it.
 */
public final class ModuleReader {
    private final RdbReader in;
    private final ModuleId id;

    /** @param in stands behind the type byte */
    ModuleReader(RdbReader in) {
        this.in = in;
        this.id = ModuleId.of(in.unsigned());
    }

    public ModuleId id() {
        return id;
    }

    /** Reads any 64 bits. */
    public long unsigned() {
        expect(ModuleWriter.UNSIGNED);
        return in.unsigned();
    }

    public byte[] string() {
        expect(ModuleWriter.STRING);
        return in.stringCopy();
    }

    /** Counts bytes that are made of the payload. Throws when their sum is more than a value may have. */
    public void count(long bytes) {
        in.count(bytes);
    }

    public void requireEnd() {
        expect(ModuleWriter.END);
        in.requireEnd();
    }

    private void expect(int tag) {
        RdbReader.check(in.unsigned() == tag);
    }
}
