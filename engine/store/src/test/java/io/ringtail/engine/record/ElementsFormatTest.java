package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * The bytes of a header that holds its elements, written by hand: an {@code int} is a byte, a {@code long} is eight, and
 * text is its letters. What says the same in more words is refused, and the message tells why.
 */
class ElementsFormatTest {
    private static final int SAME_EVENT = 1;
    private static final int NEXT = 2;
    private static final int ENDS = 4;
    private static final int OTHER_TYPE = 8;
    private static final int EMPTY = 16;
    private static final int ADDEND = 32;
    private static final int OUTSIDE = 64;

    /**
     * A hash that actor 1 has changed at 10 and actor 2 at 20, which is its latest change and cleared what actor 2 had
     * changed until 12.
     */
    private static final Object[] HEADER = {
        Record.KIND_ELEMENTS, 0, 2, 1L, 10L, 2L, 20L, 0, 0x82, 2, 1L, 10L, 2L, 20L, 1, 2L, 12L, 1, 32 | 4, 1
    };

    private static byte[] bytes(Object[] header, Object... elements) {
        ByteBuffer buffer = ByteBuffer.allocate(512);
        for (Object[] parts : new Object[][] {header, elements}) {
            for (Object part : parts) {
                if (part instanceof Long number) {
                    buffer.putLong(number);
                } else if (part instanceof String text) {
                    buffer.put(text.getBytes(StandardCharsets.US_ASCII));
                } else {
                    buffer.put(((Number) part).byteValue());
                }
            }
        }
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private static int count(int elements) {
        return 2 * elements;
    }

    private static int plain(int elements) {
        return 2 * elements + 1;
    }

    private static void refused(String why, Object... elements) {
        byte[] bytes = bytes(HEADER, elements);
        assertThatThrownBy(() -> new Record().wrap(bytes, 0, bytes.length))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void elementsAreReadAndWrittenAgainAsTheyWere() {
        byte[] bytes = bytes(
                HEADER,
                count(5),
                OUTSIDE, 0, 10, 7L,
                NEXT, 1, 8, 1, "a", 2, "xy",
                SAME_EVENT | NEXT | EMPTY, 1, "b",
                ENDS, 1, 3, 3, 99L, 1, "c", 1, "z",
                ADDEND | NEXT, 0, 6, 1, "d", -3L);
        Record record = new Record().wrap(bytes, 0, bytes.length);
        assertThat(record.collectionType()).isEqualTo(CollectionType.HASH);
        assertThat(record.causal().toString())
                .contains(
                        "10@1 0 outside 7 type 2",
                        "20@2 0 name of 1 bytes, 2 bytes type 2",
                        "20@2 1 name of 1 bytes, 0 bytes type 2",
                        "15@2 5 name of 1 bytes, 1 bytes ends 99 type 2",
                        "6@1 6 name of 1 bytes, adds -3 type 2");
        byte[] again = new byte[record.size()];
        assertThat(record.encode(again, 0)).isEqualTo(bytes.length);
        assertThat(again).isEqualTo(bytes);
    }

    @Test
    void anElementIsSaidInTheFewestWords() {
        refused("fewer words", plain(1), 0, 1, 8, 0, 1, "a", 1, "x");
        refused("fewer words", plain(1), NEXT, 1, 8, 1, "a", 0);
        refused("fewer words", plain(1), NEXT | OTHER_TYPE, 1, 8, 2, 1, "a", 1, "x");
        refused("fewer words", plain(2), NEXT, 1, 8, 1, "a", 1, "x", NEXT, 1, 8, 1, "b", 1, "x");
        refused("ends never", count(1), NEXT | ENDS, 1, 8, 0L, 1, "a", 1, "x");
        refused("flags of an element", plain(1), 128 | NEXT, 1, 8, 1, "a", 1, "x");
    }

    @Test
    void anElementIsOfAKnownChangeThatIsNotVoid() {
        refused("void", plain(1), NEXT, 1, 0, 1, "a", 1, "x");
        refused("unknown change", plain(1), NEXT, 0, 11, 1, "a", 1, "x");
        refused("the event of no element", plain(1), NEXT | SAME_EVENT, 1, "a", 1, "x");
    }

    @Test
    void elementsAreMarkedAsPlainIfAndOnlyIfTheyAre() {
        refused("wrong mark", count(1), NEXT, 1, 8, 1, "a", 1, "x");
        refused("wrong mark", plain(1), NEXT | ENDS, 1, 8, 99L, 1, "a", 1, "x");
        refused("wrong mark", plain(0));
    }

    @Test
    void elementsAreInOrder() {
        refused("out of order", count(2), NEXT, 1, 8, 1, "a", 1, "x", OUTSIDE, 0, 0, 7L);
    }

    @Test
    void aHeaderThatHoldsNothingIsWrittenInTheOldWay() {
        refused("say nothing", count(2), OUTSIDE | OTHER_TYPE, 0, 10, 0, -1L, OUTSIDE | OTHER_TYPE, 1, 8, 0, -1L);
    }

    @Test
    void bytesThatEndTooSoonAreRefused() {
        byte[] bytes = bytes(HEADER, plain(1), NEXT, 1, 8, 1, "a", 2, "xy");
        for (int size = 1; size < bytes.length; size++) {
            int cut = size;
            assertThatThrownBy(() -> new Record().wrap(bytes, 0, cut)).as("%d bytes", size).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aRecordTooLargeToKeepEncodedKnowsItsExactSize() {
        byte[] large = new byte[70_000];
        ElementChanges changes = new ElementChanges().begin(CollectionType.HASH);
        changes.put(large, 0, 200, large, 0, large.length, 5000, false);
        changes.put(large, 0, 3, large, 0, 0, 0, false);
        changes.add(large, 0, 4, 7, false);
        Record record = new Record().changeElements(10, 1, changes, new Context(), true, 0);
        record.merge(new Record().addSibling(11, 2, null, large, 0, large.length, 9000));
        record.merge(new Record().addTombstone(12, 3, null));
        assertThat(record.size()).isEqualTo(record.encode(new byte[3 * large.length], 0));
    }
}
