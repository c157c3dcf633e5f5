package io.ringtail.server.command.cluster;

import io.ringtail.protocol.ReplyWriter;

/**
 * Writes the fields of a reply that is a map: a name and its value. The caller has written the header of the map. Pure.
 */
final class Fields {
    private Fields() {}

    static void text(ReplyWriter reply, String name, String value) {
        reply.bulk(name);
        reply.bulk(value);
    }

    static void number(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }
}
