package io.ringtail.protocol;

/** Finds where replies end, in bytes that this server itself has written: for taking one of several back. Pure. */
public final class ReplyScanner {
    private ReplyScanner() {}

    /**
     * The end of the reply that begins at {@code offset}.
     *
     * @throws IllegalArgumentException when there is no whole reply
     */
    public static int end(byte[] replies, int offset) {
        int end = ReplySyntax.end(replies, offset, replies.length, true);
        if (end == ReplySyntax.MALFORMED) {
            throw new IllegalArgumentException("a reply that does not end");
        }
        return end;
    }
}
