package io.ringtail.server.command.service;

import io.ringtail.protocol.ReplyWriter;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes Java values as replies, for the commands that describe the server. Texts and bytes become bulk strings, a list
 * an array, a set a set, and {@link Fields} a map. Commands on data write directly, because this allocates. Pure.
 */
public final class ReplyValues {
    /** A set of simple strings. */
    public record Flags(Collection<String> names) {}

    private ReplyValues() {}

    public static void write(ReplyWriter reply, @Nullable Object value) {
        switch (value) {
            case null -> reply.nullBulk();
            case String text -> reply.bulk(text);
            case byte[] bytes -> reply.bulk(bytes);
            case Integer number -> reply.integer(number);
            case Long number -> reply.integer(number);
            case Double number -> reply.doubleValue(number);
            case Boolean isSo -> reply.bool(isSo);
            case Fields fields -> fields.writeTo(reply);
            case List<?> list -> {
                reply.arrayHeader(list.size());
                list.forEach(element -> write(reply, element));
            }
            case Set<?> set -> {
                reply.setHeader(set.size());
                set.forEach(element -> write(reply, element));
            }
            case Flags flags -> {
                reply.setHeader(flags.names.size());
                flags.names.forEach(reply::simpleString);
            }
            default -> throw new IllegalArgumentException("a reply cannot hold a " + value.getClass());
        }
    }
}
