package io.ringtail.server.command.admin;

/**
 * What a section of {@code INFO} writes its lines with. Confined to one thread.
 */
record InfoLines(StringBuilder text) {
    InfoLines add(String name, Object value) {
        text.append(name).append(':').append(value).append("\r\n");
        return this;
    }
}
