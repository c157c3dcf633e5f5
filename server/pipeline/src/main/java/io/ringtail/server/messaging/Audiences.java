package io.ringtail.server.messaging;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.node.Announcer;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.config.EventFlags;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Who listens to what in the whole cluster: this node's clients, and what the other nodes have announced of theirs.
 * Safe for concurrent use; only changes take the monitor.
 */
final class Audiences {
    /** This node, in place of a member's id. */
    static final long HERE = 0;

    private static final String EVENT_CHANNELS = "__key";
    private static final String SUBKEY_CHANNELS = "__subkey";
    private static final String CHANNELS_BY_EVENT = "__keyevent@";

    /** The letters and the channels that stand for no event of a client's command. */
    private static final String OTHER_FLAGS = "KExe" + EventFlags.SUBKEYS;

    private static final List<String> OTHER_EVENTS = List.of(":expired", ":hexpired", ":evicted");
    private static final Topic.Kind[] KINDS = Topic.Kind.values();

    private final Map<Topic.Kind, Map<String, Audience>> byKind = new EnumMap<>(Topic.Kind.class);
    private final long bytesMax;

    /** Members all of whose topics are here. The others get every message. */
    private final Set<Long> known = ConcurrentHashMap.newKeySet();

    /** Of a member that is telling all its topics anew, the earlier ones that it has not told again. */
    private final Map<Long, Set<Topic>> unconfirmed = new HashMap<>();

    private long bytes;
    private int eventTopics;
    private volatile String eventFlags = "";
    private volatile boolean wantsCommandEvents;
    private volatile boolean wantsFields;

    /** Topics that may hear events of commands on any key. Changed under the monitor. */
    private final AtomicInteger anyKeyTopics = new AtomicInteger();

    /** The same for subkey notifications. */
    private final AtomicInteger subkeyTopics = new AtomicInteger();

    /** @param bytesMax beyond which topics of other members are not kept */
    Audiences(long bytesMax) {
        this.bytesMax = bytesMax;
        for (Topic.Kind kind : KINDS) {
            byKind.put(kind, new ConcurrentHashMap<>());
        }
    }

    Map<String, Audience> of(Topic.Kind kind) {
        return Objects.requireNonNull(byKind.get(kind));
    }

    /** The audiences that get a message, that of its own channel first. */
    List<Audience> reached(Topic topic) {
        if (topic.kind() == Topic.Kind.KEY_PREFIX) {
            return of(topic.kind()).values().stream()
                    .filter(each -> topic.name().isEmpty() || topic.name().startsWith(each.topic.name()))
                    .toList();
        }
        Audience direct = of(topic.kind()).get(topic.name());
        List<Audience> reached = direct == null ? List.of() : List.of(direct);
        if (topic.kind() == Topic.Kind.CHANNEL && !of(Topic.Kind.PATTERN).isEmpty()) {
            reached = new ArrayList<>(reached);
            byte[] channel = Topic.bytes(topic.name());
            for (Audience each : of(Topic.Kind.PATTERN).values()) {
                if (each.matches(channel)) {
                    reached.add(each);
                }
            }
        }
        return reached;
    }

    /** The letters of all nodes' {@code notify-keyspace-events}; none while nobody can hear an event. */
    String eventFlags() {
        return eventFlags;
    }

    /** Whether {@code notify-keyspace-events} asks for an event that an expiry causes, and somebody listens. */
    boolean hearsExpiries() {
        String flags = eventFlags;
        return flags.indexOf(KeyEvent.EXPIRED.kind()) >= 0
                || flags.indexOf(KeyEvent.HEXPIRED.kind()) >= 0
                || flags.indexOf(KeyEvent.DEL.kind()) >= 0;
    }

    /** Whether events of hashes are to name their fields. */
    boolean wantsFields() {
        return wantsFields;
    }

    /** False if it is certain that nobody hears an event of any command. */
    boolean mayHearCommands() {
        return wantsCommandEvents;
    }

    /** False if it is certain that nobody hears the events of commands on a key. */
    boolean mayHearCommands(Key key) {
        if (!wantsCommandEvents) {
            return false;
        }
        String flags = eventFlags;
        return (flags.indexOf('E') >= 0 && anyKeyTopics.get() > 0)
                || (subkeyTopics.get() > 0 && wantsFields())
                || (flags.indexOf('K') >= 0
                        && !reached(StagedMessages.channelOfKey(key.database(), key.userKey())).isEmpty());
    }

    Set<Long> knownMembers() {
        return known;
    }

    List<Topic> topicsAt(long memberId) {
        return byKind.values().stream()
                .flatMap(each -> each.values().stream())
                .filter(each -> each.countAt(memberId) > 0)
                .map(each -> each.topic)
                .toList();
    }

    private int countHere(Topic topic) {
        Audience audience = of(topic.kind()).get(topic.name());
        return audience == null ? 0 : audience.countAt(HERE);
    }

    synchronized void addHere(Topic topic, int delta) {
        set(topic, HERE, countHere(topic) + delta);
    }

    private void set(Topic topic, long memberId, int count) {
        Map<String, Audience> all = of(topic.kind());
        Audience before = all.get(topic.name());
        Audience after = (before == null ? new Audience(topic) : before).with(memberId, count);
        boolean isGone = after.counts.length == 0;
        all.compute(topic.name(), (_, _) -> isGone ? null : after);
        int grown = (isGone ? 0 : 1) - (before == null ? 0 : 1);
        bytes += (long) grown * topic.heapBytes();
        boolean hears = mayMatch(topic, EVENT_CHANNELS) || mayMatch(topic, SUBKEY_CHANNELS);
        subkeyTopics.addAndGet(mayMatch(topic, SUBKEY_CHANNELS) ? grown : 0);
        if (mayMatch(topic, CHANNELS_BY_EVENT) && OTHER_EVENTS.stream().noneMatch(topic.name()::endsWith)) {
            anyKeyTopics.addAndGet(grown);
        }
        eventTopics += hears ? grown : 0;
        if (hears || topic.kind() == Topic.Kind.EVENT_FLAGS) {
            String flags = EventFlags.spelt(String.join("", of(Topic.Kind.EVENT_FLAGS).keySet()));
            eventFlags = eventTopics > 0 && EventFlags.hasAny(flags, "KE" + EventFlags.SUBKEYS) ? flags : "";
            wantsFields = EventFlags.hasAny(eventFlags, "h") && EventFlags.hasAny(eventFlags, EventFlags.SUBKEYS);
            wantsCommandEvents = eventFlags.chars().anyMatch(flag -> OTHER_FLAGS.indexOf(flag) < 0);
        }
    }

    /** Whether a topic may hear channels that begin with a prefix. */
    private static boolean mayMatch(Topic topic, String prefix) {
        boolean isPattern = topic.kind() == Topic.Kind.PATTERN;
        for (int i = 0; i < Math.min(topic.name().length(), prefix.length()); i++) {
            if (topic.name().charAt(i) != prefix.charAt(i)) {
                return isPattern && "*?[\\".indexOf(topic.name().charAt(i)) >= 0;
            }
        }
        return isPattern || topic.kind() == Topic.Kind.CHANNEL;
    }

    // ---- between nodes

    static MessageWriter writeTopic(Topic topic, MessageWriter out) {
        return out.writeByte(topic.kind().ordinal()).writeBytes(Topic.bytes(topic.name()), 0, topic.name().length());
    }

    static Topic readTopic(MessageReader in) {
        int kind = in.readVarint(KINDS.length - 1);
        return Topic.of(KINDS[kind], in.readBytes(Topic.NAME_BYTES_MAX));
    }

    /** Writes an entry of a LISTEN. */
    void write(Topic topic, MessageWriter out) {
        writeTopic(topic, out).writeVarint(countHere(topic));
    }

    /** Takes in a LISTEN. */
    synchronized void read(long memberId, MessageReader in) {
        int flags = in.readByte();
        if ((flags & Announcer.FIRST) != 0) {
            known.remove(memberId);
            unconfirmed.put(memberId, new HashSet<>(topicsAt(memberId)));
        }
        Set<Topic> earlier = unconfirmed.getOrDefault(memberId, new HashSet<>());
        while (in.remaining() > 0) {
            Topic topic = readTopic(in);
            int count = in.readVarint(Integer.MAX_VALUE);
            earlier.remove(topic);
            // Without its prefixes and flags nothing would be made that could be sent to the member.
            boolean isVital = topic.kind() == Topic.Kind.KEY_PREFIX || topic.kind() == Topic.Kind.EVENT_FLAGS;
            if (count == 0 || bytes < (isVital ? 2 * bytesMax : bytesMax)) {
                set(topic, memberId, count);
            } else {
                known.remove(memberId);
                unconfirmed.remove(memberId);
            }
        }
        if ((flags & Announcer.LAST) != 0 && unconfirmed.remove(memberId) != null) {
            earlier.forEach(topic -> set(topic, memberId, 0));
            known.add(memberId);
        }
    }

    synchronized void forget(long memberId) {
        known.remove(memberId);
        unconfirmed.remove(memberId);
        topicsAt(memberId).forEach(topic -> set(topic, memberId, 0));
    }
}
