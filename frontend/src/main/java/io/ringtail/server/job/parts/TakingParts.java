package io.ringtail.server.job.parts;

import static io.ringtail.server.job.parts.PartMessages.ascii;
import static io.ringtail.server.job.parts.PartMessages.part;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Taking;
import io.ringtail.server.session.Parts;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** How a command that is {@link Taking} is carried out when its keys lie in several slots. Made for one request. */
final class TakingParts extends Steps {
    private static final byte[] ONE = {'1'};

    private final Taking taking;
    private final Request request;
    private final int[] sources;

    /** What undoes a move whose destination has not taken the element. */
    private @Nullable Part putBack;
    private boolean isPuttingBack;

    private TakingParts(Taking taking, Request request, int database) {
        super(database);
        this.taking = taking;
        this.request = request;
        this.sources = taking.sources(request);
    }

    static Parts of(Taking taking, Request request, int database) {
        TakingParts parts = new TakingParts(taking, request.copy(), database);
        parts.step = _ -> switch (taking.form()) {
            case POP, COUNTED_POP -> parts.popFrom(0);
            case MOVE -> parts.lookAtSource();
            case READ -> parts.checkGroups();
        };
        return parts;
    }

    private Part ofSource(int which) {
        return Part.of(database, taking.ofSource(request, sources, which));
    }

    private List<Part> popFrom(int which) {
        step = replies -> Taking.isNothing(replies.getFirst().length) && which + 1 < sources.length
                ? popFrom(which + 1)
                : end(replies.getFirst());
        return List.of(ofSource(which));
    }

    /** Nothing is changed unless all streams have the group and all ids are valid. */
    private List<Part> checkGroups() {
        int option = Taking.readOption(request, "GROUP");
        if (option < 0) {
            return readAll();
        }
        List<Part> checks = new ArrayList<>();
        for (int which = 0; which < sources.length; which++) {
            byte[] key = request.bytes(sources[which]);
            int id = sources[which] + sources.length;
            checks.add(part(database, ascii("XPENDING"), key, request.bytes(option + 1), ascii("0"), ascii("0"), ONE));
            if (request.is(id, "$") || request.is(id, "+")) {
                // XREAD would take these.
                checks.add(ofSource(which));
            } else if (!request.is(id, ">")) {
                checks.add(part(database, ascii("XREAD"), ascii("COUNT"), ONE, ascii("STREAMS"), key, request.bytes(id)));
            }
        }
        step = _ -> readAll();
        return checks;
    }

    /** Each reply is an array or a map of one stream. */
    private List<Part> readAll() {
        step = replies -> {
            List<byte[]> found = replies.stream().filter(reply -> !Taking.isNothing(reply.length)).toList();
            if (found.isEmpty()) {
                return end(replies.getFirst());
            }
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes(ascii((char) found.getFirst()[0] + Integer.toString(found.size()) + "\r\n"));
            found.forEach(reply -> all.write(reply, "*1\r\n".length(), reply.length - "*1\r\n".length()));
            return end(all.toByteArray());
        };
        return IntStream.range(0, sources.length).mapToObj(this::ofSource).toList();
    }

    private List<Part> lookAtSource() {
        step = replies -> {
            if (Taking.isNothing(replies.getFirst().length)) {
                return end(replies.getFirst());
            }
            step = _ -> move();
            // This fails if the destination is of another type.
            return List.of(part(database, ascii("LLEN"), request.bytes(2)));
        };
        return List.of(part(database, ascii("LINDEX"), request.bytes(1), ascii("0")));
    }

    private List<Part> move() {
        boolean namesEnds = request.count() > 4;
        String from = namesEnds && request.is(3, "LEFT") ? "L" : "R";
        String to = namesEnds && request.is(4, "RIGHT") ? "R" : "L";
        step = popped -> {
            byte[] element = PartMessages.bulk(popped.getFirst());
            if (element == null) {
                return end(popped.getFirst());
            }
            putBack = part(database, ascii(from + "PUSH"), request.bytes(1), element);
            step = _ -> end(popped.getFirst());
            return List.of(part(database, ascii(to + "PUSH"), request.bytes(2), element));
        };
        return List.of(part(database, ascii(from + "POP"), request.bytes(1)));
    }

    @Override
    List<Part> failed(byte[] error, List<byte[]> replies) {
        String text = new String(error, 1, error.length - 3, StandardCharsets.ISO_8859_1);
        if (text.startsWith("NOGROUP") && text.endsWith("'")) {
            return end(("-" + text + " in XREADGROUP with GROUP option\r\n").getBytes(StandardCharsets.ISO_8859_1));
        }
        if (isPuttingBack) {
            return end(ascii("-ERR the element was popped and may be lost: neither list has taken it: " + text + "\r\n"));
        }
        isPuttingBack = true;
        step = _ -> end(error);
        return putBack == null ? end(error) : List.of(putBack);
    }
}
