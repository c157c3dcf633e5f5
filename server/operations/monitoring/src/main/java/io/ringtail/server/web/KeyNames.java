package io.ringtail.server.web;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringtail.server.session.Topic;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How the bytes of keys, patterns and values travel between the page and the server. Pure. */
final class KeyNames {
    /** The id of a longer name would not fit into the 4 KiB of a request line. */
    private static final int ID_BYTES_MAX = 2048;

    private static final int PATTERN_BYTES_MAX = 512;
    private static final String GLOB_CHARACTERS = "*?[]\\";
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|.)", Pattern.DOTALL);

    private KeyNames() {}

    /** What the page sends to open a key; null if the name is too long for that. */
    static @Nullable String id(byte[] key) {
        return key.length > ID_BYTES_MAX
                ? null
                : Base64.getUrlEncoder().withoutPadding().encodeToString(key);
    }

    static byte[] ofId(String id) {
        try {
            return Base64.getUrlDecoder().decode(id);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(HttpResponseStatus.BAD_REQUEST, "The id must be a key's name in base64url.");
        }
    }

    /** A pattern of {@code SCAN}, from a text in which {@code \xNN} stands for a byte, as in the names shown. */
    static byte[] pattern(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > PATTERN_BYTES_MAX) {
            throw new RefusedException(
                    HttpResponseStatus.BAD_REQUEST, "A pattern has at most " + PATTERN_BYTES_MAX + " bytes.");
        }
        return Topic.bytes(ESCAPE.matcher(Topic.text(bytes))
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? found.group() : literal(Integer.parseInt(found.group(1), 16)))));
    }

    private static String literal(int character) {
        return (GLOB_CHARACTERS.indexOf(character) < 0 ? "" : "\\") + (char) character;
    }

    /** Whether a pattern matches only the name that it spells. */
    static boolean isLiteral(byte[] pattern) {
        return Topic.text(pattern).chars().allMatch(each -> GLOB_CHARACTERS.indexOf(each) < 0);
    }
}
