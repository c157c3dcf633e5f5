package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A map of a reply whose entries are counted while they are added. Confined to the thread that writes the reply. */
final class InfoMap {
    private final Map<String, Consumer<ReplyWriter>> entries = new LinkedHashMap<>();

    InfoMap nested(String name, Consumer<ReplyWriter> value) {
        entries.put(name, value);
        return this;
    }

    InfoMap text(String name, String value) {
        return nested(name, reply -> reply.bulk(value));
    }

    InfoMap bytes(String name, byte[] value) {
        return nested(name, reply -> reply.bulk(value));
    }

    InfoMap integer(String name, long value) {
        return nested(name, reply -> reply.integer(value));
    }

    InfoMap number(String name, double value) {
        return nested(name, reply -> reply.doubleValue(value));
    }

    InfoMap texts(String name, List<String> values) {
        return list(
                name,
                values.stream()
                        .map(value -> value.getBytes(StandardCharsets.UTF_8))
                        .toList());
    }

    InfoMap list(String name, List<byte[]> values) {
        return nested(name, reply -> {
            reply.arrayHeader(values.size());
            values.forEach(reply::bulk);
        });
    }

    void write(ReplyWriter reply) {
        reply.mapHeader(entries.size());
        writeEntries(reply);
    }

    /**
     * In RESP2 the flags follow the entries in the same array. In RESP3 they are a list under the name {@code flags}.
     */
    void writeWithFlags(ReplyWriter reply, List<String> flags) {
        if (reply.protocolVersion() == 3) {
            texts("flags", flags).write(reply);
            return;
        }
        reply.arrayHeader(2 * entries.size() + flags.size());
        writeEntries(reply);
        flags.forEach(reply::simpleString);
    }

    private void writeEntries(ReplyWriter reply) {
        entries.forEach((name, value) -> {
            reply.simpleString(name);
            value.accept(reply);
        });
    }
}
