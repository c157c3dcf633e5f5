package io.ringtail.server.status;

import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.metrics.SlowLog;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Numbers and bytes as people read them. Pure. */
public final class Shown {
    /** Letters, marks and symbols that show nothing. */
    private static final String BLANK = "\\u034f\\u115f\\u1160\\u17b4\\u17b5\\u2800\\u3164\\uffa0";

    private static final String SELECTORS = "\\u180b-\\u180f\\ufe00-\\ufe0f\\x{e0100}-\\x{e01ef}";
    private static final String GLYPH = "[^\\p{C}\\p{Z}\\x00-\\x7f" + BLANK + SELECTORS + "]";

    /** Selectors, joiners and tags are invisible. They pass only where they shape a flag, a keycap or a glyph. */
    private static final String VISIBLE = "\\x{1f3f4}[\\x{e0061}-\\x{e007a}]{4,6}\\x{e007f}|[0-9#*]\\ufe0f\\u20e3"
            + "|[ -~]|" + GLYPH + "[" + SELECTORS + "]?(?:[\\u200c\\u200d](?=" + GLYPH + "))?";

    // In these, the group is a character that has to be escaped.
    private static final Pattern IN_BYTES = Pattern.compile("(?s)[ -~]|(.)");
    private static final Pattern IN_NAME = Pattern.compile("(?s)" + VISIBLE + "|(.)");
    private static final Pattern IN_VALUE = Pattern.compile("(?s)" + VISIBLE + "|\r?\n|[\t\\p{Zs}]|(.)");

    private Shown() {}

    /** Text without characters that steer a terminal or hide themselves: those become {@code \xNN}, byte by byte. */
    public static String name(byte[] given, boolean isCut) {
        return escaped(given, isCut, IN_NAME);
    }

    /** As {@link #beginning}, but text keeps its lines, tabs and all kinds of spaces. */
    public static String value(byte[] bytes, int bytesMax) {
        return escaped(Arrays.copyOf(bytes, Math.min(bytes.length, bytesMax)), bytes.length > bytesMax, IN_VALUE);
    }

    private static String escaped(byte[] given, boolean isCut, Pattern ofText) {
        byte[] bytes = isCut ? withoutCutCharacter(given) : given;
        String decoded = new String(bytes, StandardCharsets.UTF_8);
        boolean isUtf8 = Arrays.equals(decoded.getBytes(StandardCharsets.UTF_8), bytes);
        Charset charset = isUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        StringBuilder text = new StringBuilder();
        Matcher next = (isUtf8 ? ofText : IN_BYTES).matcher(new String(bytes, charset));
        while (next.find()) {
            text.append(next.group(1) == null
                    ? next.group().replace("\\", "\\\\")
                    : HexFormat.of().withPrefix("\\x").formatHex(next.group().getBytes(charset)));
        }
        return bytes.length == 0 ? "\"\"" : text + (isCut ? "..." : "");
    }

    /** The first bytes as a {@link #name}. Three dots follow if there are more. */
    public static String beginning(byte[] bytes, int bytesMax) {
        return name(Arrays.copyOf(bytes, Math.min(bytes.length, bytesMax)), bytes.length > bytesMax);
    }

    /** Text that was cut inside a character is text up to that character. Other bytes stay as they are. */
    private static byte[] withoutCutCharacter(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        boolean isText = !StandardCharsets.UTF_8.newDecoder()
                .decode(in, CharBuffer.allocate(bytes.length), false)
                .isError();
        return isText ? Arrays.copyOf(bytes, in.position()) : bytes;
    }

    /** An argument in the slow log, which puts a remark behind the bytes that it keeps of a long one. */
    static String loggedArgument(byte[] logged) {
        return beginning(logged, SlowLog.MAX_ARGUMENT_BYTES);
    }

    static String count(double count) {
        return String.format(Locale.ROOT, "%,d", Math.round(count));
    }

    static String bytes(double bytes) {
        int power = Math.min(4, (63 - Long.numberOfLeadingZeros((long) Math.max(1, bytes))) / 10);
        return power == 0
                ? count(bytes) + " B"
                : String.format(Locale.ROOT, "%.1f %siB", bytes / Math.pow(1024, power), " KMGT".charAt(power));
    }

    static String micros(double micros) {
        return String.format(Locale.ROOT, micros < 10_000 ? "%.2f ms" : "%,.0f ms", micros / 1000);
    }

    static String seconds(long seconds) {
        if (seconds < 90) {
            return seconds + " s";
        }
        long minutes = Math.round(seconds / 60.0);
        return minutes < 90 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
    }

    static String prefix(String prefix) {
        return name(prefix.getBytes(StandardCharsets.UTF_8), false);
    }

    /** Names some of a topology's keyspaces in a sentence. */
    static String keyspaces(List<Keyspace> some, Topology topology) {
        if (some.size() == topology.keyspaces().size()) {
            return "all keyspaces";
        }
        return some.stream()
                        .limit(Status.LISTED)
                        .map(Keyspace::prefix)
                        .map(each -> each.isEmpty() ? "the default keyspace" : "'" + prefix(each) + "'")
                        .collect(Collectors.joining(", "))
                + (some.size() > Status.LISTED ? " and " + (some.size() - Status.LISTED) + " more" : "");
    }
}
