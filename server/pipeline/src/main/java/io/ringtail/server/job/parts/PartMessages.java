package io.ringtail.server.job.parts;

import io.ringtail.protocol.ReplyScanner;
import io.ringtail.protocol.Request;
import io.ringtail.server.session.Parts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the requests of {@link Parts}, and takes their replies apart. Pure. */
public final class PartMessages {
    private PartMessages() {}

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static Parts.Part part(int database, String name, List<byte[]> arguments) {
        return part(database, ascii(name), arguments);
    }

    static Parts.Part part(int database, byte[] name, List<byte[]> arguments) {
        byte[][] words = Stream.concat(Stream.of(name), arguments.stream()).toArray(byte[][]::new);
        return Parts.Part.of(database, Request.of(words));
    }

    /** Where the first line of a reply ends. */
    private static int behindLine(byte[] reply) {
        int at = 0;
        while (reply[at] != '\n') {
            at++;
        }
        return at + 1;
    }

    /** The elements of an array that was answered; null when it is null. */
    public static @Nullable List<byte[]> elements(byte[] array) {
        if (array[0] == '_' || array[1] == '-') {
            return null;
        }
        int at = behindLine(array);
        List<byte[]> elements = new ArrayList<>();
        while (at < array.length) {
            int end = ReplyScanner.end(array, at);
            elements.add(Arrays.copyOfRange(array, at, end));
            at = end;
        }
        return elements;
    }

    /** The bytes of a bulk string that was answered; null when it is null. */
    static byte @Nullable [] bulk(byte[] reply) {
        if (reply[0] != '$' || reply[1] == '-') {
            return null;
        }
        return Arrays.copyOfRange(reply, behindLine(reply), reply.length - 2);
    }
}
