package io.ringtail.protocol;

/**
 * Checks the framing of a reply that somebody else has encoded, before it is passed on to a client or to {@link
 * ReplyScanner}. Pure; it allocates nothing, and does not read the contents of bulk strings.
 */
public final class ReplySyntax {

    static final int MALFORMED = -2;
    private static final int NULL = -1;
    private static final int SIZE_DIGITS_MAX = 10;

    private ReplySyntax() {}

    /** Whether {@code bytes[offset, offset + size)} is exactly one reply of RESP2 or RESP3. A push is not a reply. */
    public static boolean isOneReply(byte[] bytes, int offset, int size) {
        return end(bytes, offset, offset + size, false) == offset + size;
    }

    /** Where the reply at {@code offset} ends; {@link #MALFORMED} unless it is whole before {@code end}. */
    static int end(byte[] bytes, int offset, int end, boolean takesPushes) {
        long at = offset;
        // Values still to come, at all depths together.
        for (long missing = 1; missing > 0; missing--) {
            int lineEnd = at < end ? lineEnd(bytes, (int) at, end) : MALFORMED;
            if (lineEnd == MALFORMED) {
                return MALFORMED;
            }
            byte type = bytes[(int) at];
            int from = (int) at + 1;
            at = lineEnd + 2;
            switch (type) {
                case '+', '-', ':', ',', '(', '#', '_' -> {}
                case '$', '=', '!' -> {
                    long length = size(type, bytes, from, lineEnd);
                    if (length == MALFORMED || (length != NULL && !isLineEnd(bytes, at + length, end))) {
                        return MALFORMED;
                    }
                    at += length == NULL ? 0 : length + 2;
                }
                case '*', '~', '>', '%', '|' -> {
                    long count = size(type, bytes, from, lineEnd);
                    if (count == MALFORMED || (type == '>' && !takesPushes)) {
                        return MALFORMED;
                    }
                    missing += valuesOf(type, count);
                }
                default -> {
                    return MALFORMED;
                }
            }
        }
        return (int) at;
    }

    private static long valuesOf(byte type, long count) {
        return switch (type) {
            case '%' -> 2 * count;
            // Attributes are followed by the value that they describe.
            case '|' -> 2 * count + 1;
            default -> Math.max(0, count);
        };
    }

    /** The index of the CRLF that ends a line. A line has no other CR or LF. */
    private static int lineEnd(byte[] bytes, int from, int end) {
        for (int i = from; i < end; i++) {
            if (bytes[i] == '\r' || bytes[i] == '\n') {
                return isLineEnd(bytes, i, end) ? i : MALFORMED;
            }
        }
        return MALFORMED;
    }

    private static boolean isLineEnd(byte[] bytes, long index, int end) {
        return index + 2 <= end && bytes[(int) index] == '\r' && bytes[(int) index + 1] == '\n';
    }

    /** The number in {@code bytes[from, to)}. Only bulk strings and arrays may be {@link #NULL}. */
    private static long size(byte type, byte[] bytes, int from, int to) {
        if (to - from == 2 && bytes[from] == '-' && bytes[from + 1] == '1') {
            return type == '$' || type == '*' ? NULL : MALFORMED;
        }
        if (to == from || to - from > SIZE_DIGITS_MAX) {
            return MALFORMED;
        }
        long number = 0;
        for (int i = from; i < to; i++) {
            if (bytes[i] < '0' || bytes[i] > '9') {
                return MALFORMED;
            }
            number = 10 * number + bytes[i] - '0';
        }
        return number;
    }
}
