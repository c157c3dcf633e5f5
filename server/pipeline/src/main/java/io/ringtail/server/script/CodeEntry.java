package io.ringtail.server.script;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A script or a library as nodes exchange it, and as the file of functions holds it. Of two entries with one name the
 * later counts. An entry without a name is a flush, which voids all earlier entries. Immutable.
 *
 * @param code empty for a deleted library
 */
@SuppressWarnings("ArrayRecordComponent") // compared by isLaterThan
record CodeEntry(Kind kind, String name, long version, byte[] code) {
    static final String FLUSH = "";
    static final byte[] NO_CODE = {};

    /** The ordinals are part of the formats. */
    enum Kind {
        EVALUATED_SCRIPT,
        LOADED_SCRIPT,
        LIBRARY
    }

    /** A hybrid time after the latest known one. */
    static long versionAfter(long latest, WallClock clock) {
        return new HybridLogicalClock(latest).tick(clock.millis());
    }

    static CodeEntry read(MessageReader in) {
        Kind kind = Kind.values()[in.readVarint(Kind.LIBRARY.ordinal())];
        String name = in.readText(Scripts.CODE_BYTES_MAX);
        return new CodeEntry(kind, name, in.readLong(), in.readBytes(Scripts.CODE_BYTES_MAX));
    }

    void write(MessageWriter out) {
        out.writeByte(kind.ordinal()).writeText(name).writeLong(version).writeBytes(code, 0, code.length);
    }

    boolean isLaterThan(@Nullable CodeEntry other) {
        return other == null
                || (version == other.version ? Arrays.compareUnsigned(code, other.code) > 0 : version > other.version);
    }
}
