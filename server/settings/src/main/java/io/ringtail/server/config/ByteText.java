package io.ringtail.server.config;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Bytes as text that loses none of them: UTF-8, and each byte that is none as one character of {@code U+DC80} to
 * {@code U+DCFF}, which stand for nothing by themselves. A password is what a client sends, in whatever encoding; a
 * setting is text. Pure.
 */
public final class ByteText {
    private static final char FIRST = '\uDC00';

    private ByteText() {}

    /** The text of any bytes: {@link #bytes} makes the same bytes of it again. */
    public static String of(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (true) {
            CoderResult result = decoder.decode(in, out, true);
            if (!result.isError()) {
                return out.flip().toString();
            }
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (FIRST + (in.get() & 0xFF)));
            }
            decoder.reset();
        }
    }

    public static byte[] bytes(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        int at = 0;
        while (at < text.length()) {
            int character = text.codePointAt(at);
            int end = at + Character.charCount(character);
            if (character >= FIRST + 0x80 && character <= FIRST + 0xFF) {
                out.write(character - FIRST);
            } else {
                out.writeBytes(text.substring(at, end).getBytes(StandardCharsets.UTF_8));
            }
            at = end;
        }
        return out.toByteArray();
    }
}
