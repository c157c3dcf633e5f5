package io.ringtail.server.status;

import io.ringtail.server.metrics.SlowLog;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/** Numbers and bytes as people read them. Pure. */
public final class Shown {
    private Shown() {}

    /** Text without characters that steer a terminal or hide themselves: those become {@code \xNN}, byte by byte. */
    public static String name(byte[] given, boolean isCut) {
        byte[] bytes = isCut ? withoutCutCharacter(given) : given;
        String decoded = new String(bytes, StandardCharsets.UTF_8);
        boolean isUtf8 = Arrays.equals(decoded.getBytes(StandardCharsets.UTF_8), bytes);
        Charset charset = isUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        StringBuilder text = new StringBuilder();
        new String(bytes, charset).codePoints().forEach(c -> {
            if ((c >= ' ' && c < 127) || (isUtf8 && Character.isLetterOrDigit(c))) {
                text.append(c == '\\' ? "\\" : "").appendCodePoint(c);
            } else {
                text.append(HexFormat.of().withPrefix("\\x").formatHex(Character.toString(c).getBytes(charset)));
            }
        });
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
}
