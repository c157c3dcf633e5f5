package io.ringtail.server.job.parts;

import io.ringtail.protocol.ReplyScanner;
import io.ringtail.protocol.Request;
import io.ringtail.server.session.Parts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the requests of {@link Parts}, and takes their replies apart. Pure. */
public final class PartMessages {
    private PartMessages() {}

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static Request request(byte[]... arguments) {
        return Request.of(arguments);
    }

    static Parts.Part part(int database, byte[]... arguments) {
        return Parts.Part.of(database, request(arguments));
    }

    /** The elements of an array that was answered; null when it is null. */
    public static @Nullable List<byte[]> elements(byte[] array) {
        if (array[0] == '_' || array[1] == '-') {
            return null;
        }
        int at = 0;
        while (array[at++] != '\n') {
            continue;
        }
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
        int at = 0;
        while (reply[at++] != '\n') {
            continue;
        }
        return Arrays.copyOfRange(reply, at, reply.length - 2);
    }
}
