package io.ringtail.server.job.parts;

import static io.ringtail.server.job.parts.PartMessages.ascii;
import static io.ringtail.server.job.parts.PartMessages.part;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.ManyStrings;
import io.ringtail.server.session.Parts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code MSETEX} with keys of several slots: looks at its condition first, and then sets slot by slot. */
final class SetManyParts extends Steps {
    private final ManyStrings arguments;
    private final List<byte[]> exists = new ArrayList<>(List.of(ascii("EXISTS")));
    private final List<Part> writes = new ArrayList<>();

    SetManyParts(Request request, int database) {
        super(database);
        arguments = ManyStrings.of(request);
        Map<Integer, List<byte[]>> pairsBySlot = new LinkedHashMap<>();
        for (int i = ManyStrings.FIRST; i < arguments.end(); i += 2) {
            exists.add(request.bytes(i));
            int slot = HashSlot.of(request.array(), request.offset(i), request.size(i));
            pairsBySlot
                    .computeIfAbsent(slot, _ -> new ArrayList<>())
                    .addAll(List.of(exists.getLast(), request.bytes(i + 1)));
        }
        pairsBySlot.values().forEach(pairs -> writes.add(write(request, pairs)));
        step = _ -> arguments.condition() == ManyStrings.Condition.ANY ? set() : look();
    }

    private Part write(Request request, List<byte[]> pairs) {
        List<byte[]> words = new ArrayList<>(List.of(request.bytes(0), ascii(Integer.toString(pairs.size() / 2))));
        words.addAll(pairs);
        if (arguments.expiry() > 0) {
            words.add(request.bytes(arguments.expiry()));
        }
        if (arguments.hasTime(request)) {
            words.add(request.bytes(arguments.expiry() + 1));
        }
        return part(database, words.toArray(byte[][]::new));
    }

    private List<Part> look() {
        step = found -> arguments.isMetBy(Parts.integer(found.getFirst())) ? set() : end(Parts.integerReply(0));
        return List.of(part(database, exists.toArray(byte[][]::new)));
    }

    private List<Part> set() {
        step = _ -> end(Parts.integerReply(1));
        return writes;
    }
}
