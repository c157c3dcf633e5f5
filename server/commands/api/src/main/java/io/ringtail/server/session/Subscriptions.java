package io.ringtail.server.session;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The channels and patterns of one client. Changed as its {@link Session} is. */
public final class Subscriptions {
    private final Set<Topic> topics = new LinkedHashSet<>();
    private final int[] counts = new int[Topic.Kind.values().length];

    /** Returns whether it is new. */
    public boolean add(Topic topic) {
        boolean isNew = topics.add(topic);
        counts[topic.kind().ordinal()] += isNew ? 1 : 0;
        return isNew;
    }

    /** Returns whether it was there. */
    public boolean remove(Topic topic) {
        boolean wasThere = topics.remove(topic);
        counts[topic.kind().ordinal()] -= wasThere ? 1 : 0;
        return wasThere;
    }

    public boolean isEmpty() {
        return topics.isEmpty();
    }

    public int count(Topic.Kind kind) {
        return counts[kind.ordinal()];
    }

    /** A copy. */
    public List<Topic> all() {
        return List.copyOf(topics);
    }
}
