package io.ringtail.server.messaging;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Message;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clients of one event loop that have subscribed, by topic. Safe for concurrent use, because a worker subscribes
 * when it runs a transaction.
 */
final class Subscribers {
    private final Map<Topic, Set<Session>> byTopic = new HashMap<>();
    private final ReplyWriter out = new ReplyWriter();
    private volatile boolean isEmpty = true;

    boolean isEmpty() {
        return isEmpty;
    }

    synchronized void add(Topic topic, Session client) {
        byTopic.computeIfAbsent(topic, _ -> new LinkedHashSet<>(2)).add(client);
        isEmpty = false;
    }

    synchronized void remove(Topic topic, Session client) {
        byTopic.computeIfPresent(topic, (_, clients) -> clients.remove(client) && clients.isEmpty() ? null : clients);
        isEmpty = byTopic.isEmpty();
    }

    /** On the loop. A message is encoded once for each topic and protocol. */
    synchronized void deliver(Message message, List<Audience> reached) {
        for (Audience audience : reached) {
            byte[][] byProtocol = new byte[4][];
            for (Session client : byTopic.getOrDefault(audience.topic, Set.of())) {
                int protocol = client.protocolVersion();
                if (byProtocol[protocol] == null) {
                    if (!client.connection().takesPushes()) {
                        continue;
                    }
                    out.protocolVersion(protocol);
                    Pushes.write(out, audience.topic, message);
                    byProtocol[protocol] = out.takeBytes();
                }
                client.connection().push(byProtocol[protocol]);
            }
        }
    }
}
