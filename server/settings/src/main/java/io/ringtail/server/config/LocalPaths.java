package io.ringtail.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells paths from places that only look like paths to Linux, such as {@code s3://bucket/x} and {@code nas:backups}.
 * Whoever names such a place does not want a local folder of that name. Stateless.
 */
public final class LocalPaths {
    /** A scheme or a host, up to its colon. It ends before a password could begin. */
    private static final Pattern ELSEWHERE = Pattern.compile("([^/:@\\[]+@)?(\\[[^/\\]]+]|[^/:]+):");

    /** A name whose first colon is that of a time of day, as {@code date} writes it. */
    private static final Pattern TIMED = Pattern.compile("([^/:@]*[^/:@.\\d])?(\\d{8})?[0-2]?\\d:[0-5]\\d(\\D.*)?");

    private LocalPaths() {}

    /**
     * A place that is written to.
     *
     * @throws IllegalArgumentException if the text means something other than a path on this machine
     */
    public static Path parse(String text) {
        Matcher elsewhere = ELSEWHERE.matcher(text);
        if (elsewhere.lookingAt() && !TIMED.matcher(text).matches()) {
            throw refusal("'" + elsewhere.group() + "...' looks like a URL or a place on another machine");
        } else if (text.startsWith("\\\\")) {
            throw refusal("this looks like a share of another machine");
        } else if (text.equals("-")) {
            throw refusal("'-' for standard input or output is not supported");
        } else if (text.equals("~") || text.startsWith("~/")) {
            throw refusal("the shell has not replaced '~' by a home directory");
        }
        return Path.of(text);
    }

    /** As {@link #parse}, but what exists on this machine is taken under any name that is no URL. */
    public static Path parseOrFind(String text) {
        return !text.contains("://") && Files.exists(Path.of(text)) ? Path.of(text) : parse(text);
    }

    private static IllegalArgumentException refusal(String reason) {
        return new IllegalArgumentException(
                reason + ". Only paths on this machine work; if this is one, begin it with ./");
    }
}
