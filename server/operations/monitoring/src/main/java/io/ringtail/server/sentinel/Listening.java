package io.ringtail.server.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.service.ReplyValues;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The channels and patterns of one client of a Sentinel. Confined to the Sentinel's thread. */
final class Listening {
    private static final int TOPICS_MAX = 128;
    private static final int NAME_SIZE_MAX = 256;

    private final Set<String> channels = new LinkedHashSet<>();
    private final Set<String> patterns = new LinkedHashSet<>();

    int count() {
        return channels.size() + patterns.size();
    }

    /** @param command {@code subscribe} or {@code psubscribe} */
    void subscribe(String command, List<String> names, ReplyWriter reply) {
        if (count() + names.size() > TOPICS_MAX || names.stream().anyMatch(name -> name.length() > NAME_SIZE_MAX)) {
            throw new CommandException("ERR a client of a Sentinel has at most " + TOPICS_MAX + " subscriptions, of "
                    + NAME_SIZE_MAX + " bytes each");
        }
        for (String name : names) {
            topics(command).add(name);
            confirm(command, name, reply);
        }
    }

    /** @param command {@code unsubscribe} or {@code punsubscribe} */
    void unsubscribe(String command, List<String> names, ReplyWriter reply) {
        List<String> ended = names.isEmpty() ? List.copyOf(topics(command)) : names;
        if (ended.isEmpty()) {
            confirm(command, null, reply);
        }
        for (String name : ended) {
            topics(command).remove(name);
            confirm(command, name, reply);
        }
    }

    private Set<String> topics(String command) {
        return command.startsWith("p") ? patterns : channels;
    }

    private void confirm(String command, @Nullable String name, ReplyWriter reply) {
        reply.pushHeader(3);
        reply.bulk(command);
        ReplyValues.write(reply, name);
        reply.integer(count());
    }

    void deliver(Switch.Event event, ReplyWriter reply) {
        if (channels.contains(event.channel())) {
            push(List.of("message", event.channel(), event.message()), reply);
        }
        byte[] channel = event.channel().getBytes(UTF_8);
        for (String pattern : patterns) {
            if (new GlobPattern(pattern.getBytes(UTF_8)).matches(channel, 0, channel.length)) {
                push(List.of("pmessage", pattern, event.channel(), event.message()), reply);
            }
        }
    }

    private static void push(List<String> words, ReplyWriter reply) {
        reply.pushHeader(words.size());
        words.forEach(reply::bulk);
    }
}
