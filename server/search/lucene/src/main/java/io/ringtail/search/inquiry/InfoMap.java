package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A map of a reply whose entries are counted while they are added. Confined to the thread that writes the reply. */
final class InfoMap {
    private final Map<String, Object> entries = new LinkedHashMap<>();

    /** Simple strings behind the entries, in the same array. Only for RESP2. */
    final List<String> flags = new ArrayList<>();

    /** @param value a text, bytes, a number, another map, or a list of those */
    InfoMap put(String name, Object value) {
        entries.put(name, value);
        return this;
    }

    void write(ReplyWriter reply) {
        if (flags.isEmpty()) {
            reply.mapHeader(entries.size());
        } else {
            reply.arrayHeader(2 * entries.size() + flags.size());
        }
        entries.forEach((name, value) -> {
            reply.simpleString(name);
            write(value, reply);
        });
        flags.forEach(reply::simpleString);
    }

    private static void write(Object value, ReplyWriter reply) {
        switch (value) {
            case String text -> reply.bulk(text);
            case byte[] bytes -> reply.bulk(bytes);
            case Double number -> reply.doubleValue(number);
            case Number whole -> reply.integer(whole.longValue());
            case InfoMap map -> map.write(reply);
            case List<?> list -> {
                reply.arrayHeader(list.size());
                list.forEach(element -> write(element, reply));
            }
            default -> throw new IllegalArgumentException("a reply cannot hold a " + value.getClass());
        }
    }
}
