package io.ringtail.server.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * One element in the encoding DER of ITU-T X.690: as much of it as files of keys need. Bytes that are not as expected
 * cause an {@link IllegalArgumentException}. Immutable.
 */
final class Der {
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    private static final int INTEGER = 0x02;
    private static final int OBJECT_IDENTIFIER = 0x06;

    private final int tag;
    private final byte[] contents;

    private Der(int tag, byte[] contents) {
        this.tag = tag;
        this.contents = contents;
    }

    /** The element that the bytes begin with. */
    static Der of(byte[] bytes) {
        return new Der(SEQUENCE, bytes).child(0);
    }

    /** The bytes of an element with these contents. */
    static byte[] element(int tag, byte[]... parts) {
        int size = Stream.of(parts).mapToInt(part -> part.length).sum();
        int sizeBytes = Math.max(1, Integer.BYTES - Integer.numberOfLeadingZeros(size) / 8);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (size >= 0x80) {
            out.write(0x80 | sizeBytes);
        }
        for (int i = sizeBytes - 1; i >= 0; i--) {
            out.write(size >> (8 * i));
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    byte[] encoded() {
        return element(tag, contents);
    }

    boolean is(int wanted) {
        return tag == wanted;
    }

    Der child(int index) {
        List<Der> children = children();
        require(index < children.size());
        return children.get(index);
    }

    List<Der> children() {
        require(is(SEQUENCE));
        List<Der> children = new ArrayList<>();
        int at = 0;
        while (at < contents.length) {
            require(at + 2 <= contents.length);
            int childTag = contents[at++] & 0xFF;
            int size = contents[at++] & 0xFF;
            if (size >= 0x80) {
                int sizeBytes = size & 0x7F;
                require(sizeBytes <= 3 && at + sizeBytes <= contents.length);
                size = new BigInteger(1, contents, at, sizeBytes).intValue();
                at += sizeBytes;
            }
            require(size <= contents.length - at);
            children.add(new Der(childTag, Arrays.copyOfRange(contents, at, at + size)));
            at += size;
        }
        return children;
    }

    /** The element that an explicit tag wraps. */
    Der inside(int explicitTag) {
        require(is(explicitTag));
        return of(contents);
    }

    byte[] octets() {
        require(is(OCTET_STRING));
        return contents.clone();
    }

    int integer() {
        require(is(INTEGER) && contents.length >= 1 && contents.length <= Integer.BYTES);
        return new BigInteger(contents).intValue();
    }

    /** An object identifier, with dots. */
    String identifier() {
        require(is(OBJECT_IDENTIFIER));
        StringBuilder text = new StringBuilder();
        long number = 0;
        for (byte digit : contents) {
            number = (number << 7) | (digit & 0x7F);
            if (digit >= 0) {
                // The first number holds two.
                long first = Math.min(2, number / 40);
                text.append(text.isEmpty() ? first + "." + (number - 40 * first) : "." + number);
                number = 0;
            }
        }
        return text.toString();
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException("malformed DER");
        }
    }
}
