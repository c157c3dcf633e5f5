package io.ringtail.server.command;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Describes a command that takes or reads elements from those of its keys that have some. Its handler never waits: it
 * answers null if there are none. This is what the path needs to let the client wait, and to try key after key.
 */
public record Taking(Command command, CollectionType type, Form form) {
    /** In place of a timeout. */
    public static final long NO_WAIT = -1;

    public enum Form {
        /** {@code key … timeout} */
        POP,
        /** {@code [timeout] numkeys key … options} */
        COUNTED_POP,
        /** {@code source destination … [timeout]} */
        MOVE,
        /** {@code options STREAMS key … id …}: answers of all keys that have entries. */
        READ
    }

    /** Where an option of {@code XREAD} or {@code XREADGROUP} stands last; -1 if nowhere. */
    public static int readOption(Request request, String word) {
        int found = -1;
        int at = 1;
        while (at < request.count()) {
            found = request.is(at, word) ? at : found;
            if (request.is(at, "STREAMS")) {
                return found;
            }
            at += request.is(at, "GROUP") ? 3 : request.is(at, "NOACK") ? 1 : 2;
        }
        return -1;
    }

    /** In milliseconds; 0 is for ever. {@link #NO_WAIT} as well for a timeout that the handler will refuse. */
    public long timeoutMillis(Request request) {
        try {
            return switch (form) {
                case POP, MOVE -> Timeouts.ofSeconds(request, request.count() - 1);
                case COUNTED_POP -> Timeouts.ofSeconds(request, 1);
                case READ -> {
                    int block = readOption(request, "BLOCK");
                    yield block < 0 ? NO_WAIT : Timeouts.ofMillis(request, block + 1);
                }
            };
        } catch (CommandException e) {
            return NO_WAIT;
        }
    }

    /** The arguments that are keys to take from. They stand side by side. */
    public int[] sources(Request request) {
        IntStream.Builder keys = IntStream.builder();
        KeyPositions.forEach(command, request, keys);
        return form == Form.MOVE ? new int[] {1} : keys.build().toArray();
    }

    /** The same request of only one of its {@linkplain #sources sources}. */
    public Request ofSource(Request request, int[] sources, int which) {
        List<byte[]> arguments = new ArrayList<>();
        IntStream.range(0, sources[0]).forEach(i -> arguments.add(request.bytes(i)));
        if (form == Form.COUNTED_POP) {
            arguments.set(sources[0] - 1, new byte[] {'1'});
        }
        arguments.add(request.bytes(sources[which]));
        if (form == Form.READ) {
            arguments.add(request.bytes(sources[which] + sources.length));
        } else {
            IntStream.range(sources[0] + sources.length, request.count()).forEach(i -> arguments.add(request.bytes(i)));
        }
        return Request.of(arguments.toArray(byte[][]::new));
    }

    /** Whether a reply of so many bytes says that there was nothing. All other replies are longer than a null. */
    public static boolean isNothing(int replySize) {
        return replySize <= "*-1\r\n".length();
    }
}
