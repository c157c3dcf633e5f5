package io.ringtail.server.job.parts;

import static io.ringtail.server.job.parts.PartMessages.ascii;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Taking;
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

    TakingParts(Taking taking, Request request, int database) {
        super(database);
        this.taking = taking;
        this.request = request.copy();
        this.sources = taking.sources(this.request);
    }

    @Override
    List<Part> begin() {
        return switch (taking.form()) {
            case POP, COUNTED_POP -> popFrom(0);
            case MOVE -> lookAtSource();
            case READ -> checkGroups();
        };
    }

    private Part ofSource(int which) {
        return Part.of(database, taking.ofSource(request, sources, which));
    }

    private List<Part> popFrom(int which) {
        boolean isLast = which + 1 == sources.length;
        return ask(ofSource(which), reply ->
                Taking.isNothing(reply.length) && !isLast ? popFrom(which + 1) : end(reply));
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
            checks.add(command("XPENDING", key, request.bytes(option + 1), ascii("0"), ascii("0"), ONE));
            if (request.is(id, "$") || request.is(id, "+")) {
                // XREAD would take these.
                checks.add(ofSource(which));
            } else if (!request.is(id, ">")) {
                checks.add(command("XREAD", ascii("COUNT"), ONE, ascii("STREAMS"), key, request.bytes(id)));
            }
        }
        return run(checks, _ -> readAll());
    }

    /** Each reply is an array or a map of one stream. */
    private List<Part> readAll() {
        return run(IntStream.range(0, sources.length).mapToObj(this::ofSource).toList(), replies -> {
            List<byte[]> found = replies.stream().filter(reply -> !Taking.isNothing(reply.length)).toList();
            if (found.isEmpty()) {
                return end(replies.getFirst());
            }
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes(ascii((char) found.getFirst()[0] + Integer.toString(found.size()) + "\r\n"));
            found.forEach(reply -> all.write(reply, "*1\r\n".length(), reply.length - "*1\r\n".length()));
            return end(all.toByteArray());
        });
    }

    private List<Part> lookAtSource() {
        return ask(command("LINDEX", request.bytes(1), ascii("0")), first -> {
            if (Taking.isNothing(first.length)) {
                return end(first);
            }
            // This fails if the destination is of another type.
            return ask(command("LLEN", request.bytes(2)), _ -> move());
        });
    }

    private List<Part> move() {
        boolean namesEnds = request.count() > 4;
        String from = namesEnds && request.is(3, "LEFT") ? "L" : "R";
        String to = namesEnds && request.is(4, "RIGHT") ? "R" : "L";
        return ask(command(from + "POP", request.bytes(1)), popped -> {
            byte[] element = PartMessages.bulk(popped);
            if (element == null) {
                return end(popped);
            }
            putBack = command(from + "PUSH", request.bytes(1), element);
            return ask(command(to + "PUSH", request.bytes(2), element), _ -> end(popped));
        });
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
        return putBack == null ? end(error) : ask(putBack, _ -> end(error));
    }
}
