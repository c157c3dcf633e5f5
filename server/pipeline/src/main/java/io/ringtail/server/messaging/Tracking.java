package io.ringtail.server.messaging;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Tracker;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which clients of this node may have cached which keys, and the invalidations that they get. As in Redis, a key is its
 * name in any database. Safe for concurrent use; the monitor is taken under the store's write lock.
 *
 * <p>Invariant: a key is remembered before it is read, or in the same exclusive section. So every later change finds
 * it.
 */
public final class Tracking {
    private static final int KEY_BYTES = 300;
    private static final int READER_BYTES = 48;
    private static final int OWN_WRITES_MAX = 4096;
    private static final int BROADCAST_KEYS_MAX = 1024;

    /** A {@code NOLOOP} client has made this node's versions from some time on, through this one. */
    private record OwnWrites(Tracker author, long throughHlc) {}

    private record Broadcast(Tracker to, String prefix) {}

    private final Messaging messaging;
    private final Sessions sessions;
    private final Set<Tracker> broadcasting = new LinkedHashSet<>();
    private final Map<Long, Tracker> byClientId = new HashMap<>();

    /** The ids of the clients that have read each key, the oldest key first. */
    private LinkedHashMap<String, Set<Long>> readers = new LinkedHashMap<>();

    private final Map<Broadcast, Set<String>> unsent = new LinkedHashMap<>();
    private final TreeMap<Long, OwnWrites> ownWrites = new TreeMap<>();
    private boolean owesAll;
    private volatile boolean hasUnsent;
    private int keysMax;
    private long bytes;
    private long itemCount;

    Tracking(Messaging messaging, Sessions sessions) {
        this.messaging = messaging;
        this.sessions = sessions;
    }

    /** Switches tracking on, or adds prefixes. */
    public void start(Tracker tracker, Collection<String> prefixes) {
        tracker.session.tracker(tracker);
        synchronized (this) {
            byClientId.put(tracker.session.id(), tracker);
            if (tracker.mode == Tracker.Mode.BCAST) {
                broadcasting.add(tracker);
            }
        }
        for (String prefix : prefixes) {
            if (tracker.prefixes.add(prefix)) {
                messaging.listen(new Topic(Topic.Kind.KEY_PREFIX, prefix), 1);
            }
        }
        tracker.isKnown = false;
        messaging.whenAnnounced(() -> tracker.isKnown = true);
    }

    public void stop(Session client) {
        Tracker tracker = client.tracker();
        if (tracker == null) {
            return;
        }
        client.tracker(null);
        tracker.prefixes.forEach(prefix -> messaging.listen(new Topic(Topic.Kind.KEY_PREFIX, prefix), -1));
        synchronized (this) {
            byClientId.remove(client.id());
            broadcasting.remove(tracker);
            unsent.keySet().removeIf(broadcast -> broadcast.to == tracker);
            if (byClientId.isEmpty()) {
                forgetKeys();
                ownWrites.clear();
            }
        }
    }

    /** Remembers the keys that a request names. */
    public void remember(Tracker tracker, Command command, Request request) {
        KeyPositions.forEach(command, request, index -> remember(tracker, Topic.text(request.bytes(index))));
        messaging.reading();
    }

    public synchronized void remember(Tracker tracker, String key) {
        if (key.length() > Key.MAX_USER_KEY_SIZE) {
            return;
        }
        Set<Long> ids = readers.computeIfAbsent(key, _ -> new HashSet<>(2));
        if (ids.add(tracker.session.id())) {
            itemCount++;
            count(READER_BYTES + (ids.size() == 1 ? KEY_BYTES + key.length() : 0));
            shrink();
        }
    }

    synchronized void limit(int keyCount) {
        keysMax = keyCount == 0 ? Integer.MAX_VALUE : keyCount;
        shrink();
    }

    private void count(long added) {
        bytes += added;
        messaging.budget.addLasting(added);
    }

    private void shrink() {
        while (readers.size() > keysMax
                || bytes > Messaging.TABLE_BYTES_MAX
                || (!readers.isEmpty() && !messaging.hasRoomFor(0))) {
            tellReaders(readers.firstEntry().getKey(), null);
        }
    }

    /** A {@code NOLOOP} client has entered the exclusive section; returns what {@link #wrote} needs. */
    public synchronized long writes(Tracker author) {
        long afterHlc = messaging.latestHlc();
        ownWrites.put(afterHlc, new OwnWrites(author, Long.MAX_VALUE));
        if (ownWrites.size() > OWN_WRITES_MAX) {
            ownWrites.pollFirstEntry();
        }
        return afterHlc;
    }

    /** The client is about to leave the section. */
    public synchronized void wrote(Tracker author, long afterHlc) {
        ownWrites.put(afterHlc, new OwnWrites(author, messaging.latestHlc()));
    }

    /** @param ownHlc of the change, if this node has made its version; otherwise 0 */
    synchronized void invalidate(String key, long ownHlc) {
        Map.Entry<Long, OwnWrites> own = ownWrites.lowerEntry(ownHlc);
        Tracker author = own != null && ownHlc <= own.getValue().throughHlc ? own.getValue().author : null;
        invalidateFor(key, author);
    }

    /** @param author a {@code NOLOOP} client that has made the change, and is not told */
    synchronized void invalidateFor(String key, @Nullable Tracker author) {
        tellReaders(key, author);
        for (Tracker tracker : broadcasting) {
            // The prefixes of a client do not overlap, so only the one just before the key can match.
            String prefix = tracker.prefixes.contains("") ? "" : tracker.prefixes.floor(key);
            if (tracker != author && prefix != null && key.startsWith(prefix)) {
                Broadcast broadcast = new Broadcast(tracker, prefix);
                Set<String> keys = unsent.computeIfAbsent(broadcast, _ -> new LinkedHashSet<>());
                if (keys.add(key) && keys.size() == BROADCAST_KEYS_MAX) {
                    send(tracker, unsent.remove(broadcast));
                }
                sendSoon();
            }
        }
    }

    /** The author stays a reader: it may cache what it has written, and other replicas report the same change. */
    private void tellReaders(String key, @Nullable Tracker author) {
        Set<Long> ids = readers.get(key);
        if (ids == null) {
            return;
        }
        for (Iterator<Long> rest = ids.iterator(); rest.hasNext(); ) {
            Tracker tracker = byClientId.get(rest.next());
            if (tracker != null && tracker == author) {
                continue;
            }
            rest.remove();
            itemCount--;
            count(-READER_BYTES);
            if (tracker != null && tracker.mode != Tracker.Mode.BCAST) {
                send(tracker, List.of(key));
            }
        }
        if (ids.isEmpty()) {
            readers.remove(key);
            count(-KEY_BYTES - key.length());
        }
    }

    /** A database was cleared, or changes may have been missed. */
    synchronized void invalidateAll() {
        if (!byClientId.isEmpty()) {
            forgetKeys();
            owesAll = true;
            sendSoon();
        }
    }

    private void forgetKeys() {
        readers = new LinkedHashMap<>();
        count(-bytes);
        itemCount = 0;
    }

    private void sendSoon() {
        if (!hasUnsent) {
            hasUnsent = true;
            messaging.offices.getFirst().wake();
        }
    }

    /** Pushes the invalidations that were gathered. They are ahead of all later messages when it returns. */
    void flush() {
        if (hasUnsent) {
            sendUnsent();
        }
    }

    private synchronized void sendUnsent() {
        if (owesAll) {
            owesAll = false;
            byClientId.values().forEach(tracker -> send(tracker, null));
        }
        unsent.forEach((broadcast, keys) -> send(broadcast.to, keys));
        unsent.clear();
        hasUnsent = false;
    }

    private void send(Tracker tracker, @Nullable Collection<String> keys) {
        long redirect = tracker.redirect;
        Session to = redirect == 0 ? tracker.session : sessions.find(redirect);
        if (to == null || (redirect != 0 && to.isClosing())) {
            tracker.isRedirectBroken = true;
            if (tracker.session.protocolVersion() == 3) {
                tracker.session.connection().push(Pushes.brokenRedirect(redirect));
            }
        } else if (to.protocolVersion() == 3 || (redirect != 0 && to.isSubscribed())) {
            messaging.offices.get(to.loopIndex()).inbox.drain();
            to.connection().push(Pushes.invalidation(to.protocolVersion(), keys));
        }
    }

    public synchronized int clientCount() {
        return byClientId.size();
    }

    public synchronized int keyCount() {
        return readers.size();
    }

    /** Pairs of a key and a client that has read it. */
    public synchronized long itemCount() {
        return itemCount;
    }

    public synchronized long prefixCount() {
        return broadcasting.stream().flatMap(tracker -> tracker.prefixes.stream()).distinct().count();
    }
}
