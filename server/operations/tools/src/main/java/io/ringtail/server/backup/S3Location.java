package io.ringtail.server.backup;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL {@code s3://bucket/prefix}. Immutable.
 *
 * @param prefix empty, or ending with a slash
 */
public record S3Location(String bucket, String prefix) {
    private static final String SCHEME = "s3://";
    private static final Pattern URL = Pattern.compile("(?i:s3)://(\\w[\\w.-]*)(?:/([^\\p{Cntrl}?#]*?))?/?");

    public static boolean isMeant(String text) {
        return text.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    }

    /** The error does not repeat the text, which may have a password. */
    public static S3Location parse(String text) {
        Matcher parts = URL.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "a bucket is named as s3://BUCKET/PREFIX, without credentials, port or query; see --endpoint");
        }
        String prefix = parts.group(2);
        if (prefix == null || prefix.isEmpty()) {
            return new S3Location(parts.group(1), "");
        }
        // Servers and proxies disagree on what such a path means.
        if (Arrays.stream(prefix.split("/", -1)).anyMatch(part -> part.matches("\\.{0,2}"))) {
            throw new IllegalArgumentException("no part of a bucket's prefix may be empty, '.' or '..'");
        }
        return new S3Location(parts.group(1), prefix + "/");
    }

    @Override
    public String toString() {
        String url = SCHEME + bucket + "/" + prefix;
        return url.substring(0, url.length() - 1);
    }
}
