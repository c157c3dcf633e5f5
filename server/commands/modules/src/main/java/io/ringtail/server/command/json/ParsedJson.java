package io.ringtail.server.command.json;

import io.ringtail.server.command.CommandException;

/**
 * A value that a client has sent, as {@linkplain JsonText canonical text}. Nobody changes the array.
 *
 * @param depth how many containers its deepest value lies in or is: 0 for a scalar, 1 for {@code []} and {@code [1]}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ParsedJson(byte[] text, int depth) {
    static final int DEPTH_MAX = 128;

    static void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw new CommandException(
                    "ERR recursion limit exceeded: a document may nest " + DEPTH_MAX + " arrays and objects");
        }
    }

    JsonValue value() {
        return JsonValue.detached(text);
    }
}
