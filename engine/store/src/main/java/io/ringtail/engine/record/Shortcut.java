package io.ringtail.engine.record;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The places where the code skips a read, a merge or a check because it knows the outcome. While the {@link Witnesses}
 * are on, each place does the plain work too, and reports both results here. {@code docs/shortcuts.md} describes each
 * constant. Safe for concurrent use.
 */
public enum Shortcut {
    EARLY_END_OF_LOOKUP,
    VERSION_IN_MEMTABLE,
    NEWEST_WRITE,
    WHOLE_RECORD,
    OVERWRITTEN_RECORD,
    PATCH_IN_PLACE,
    COPIED_VALUE,
    USUAL_HEADER,
    PACKED_ELEMENTS,
    SPLICED_HEADER,
    HEADER_DIFFERENCE,
    KEPT_HEADER,
    KEPT_TREE,
    KEPT_CHAIN,
    LEAF_IMAGE,
    KEPT_ELEMENTS,
    UNCHANGED_ELEMENT,
    KNOWN_MEMBERS,
    VOID_TABLES,
    FIELD_COUNT,
    KEY_COUNT,
    LEAF_HASH,
    NOTHING_HELD_BESIDE,
    STAMP,
    TRUST;

    @SuppressWarnings("ImmutableEnumChecker") // only tests read the count
    private final LongAdder witnessed = new LongAdder();

    /** How often this process has compared the shortcut with the plain work. */
    public long witnessedCount() {
        return witnessed.sum();
    }

    /** @throws AssertionError unless the shortcut agrees with the plain work */
    public void check(boolean agrees, Supplier<String> difference) {
        witnessed.increment();
        if (!agrees) {
            Witnesses.report(new AssertionError("the shortcut " + this + " is wrong: " + difference.get()));
        }
    }

    /** @throws AssertionError unless both results are equal */
    public void compare(Object subject, @Nullable Object quick, @Nullable Object plain) {
        check(
                Objects.equals(quick, plain),
                () -> "for " + subject + " it gives " + quick + ", and the plain work gives " + plain);
    }

    void compareBytes(byte[] quick, int size, byte[] plain) {
        check(
                Arrays.equals(quick, 0, size, plain, 0, plain.length),
                () -> "it gives " + HexFormat.of().formatHex(quick, 0, size) + ", and the plain work gives "
                        + HexFormat.of().formatHex(plain));
    }
}
