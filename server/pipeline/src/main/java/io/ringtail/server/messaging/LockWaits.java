package io.ringtail.server.messaging;

import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.engine.record.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds back the keys that are due at their reporter until their locks have been free. The holder of a lock may be a
 * long script on another node that prolongs the key, or a command whose own events have to be heard first.
 *
 * <p>The keys of one slot and keyspace wait together. Their number is bounded by the deadlines that the watch keeps.
 * Confined to the first event loop.
 */
final class LockWaits {
    private static final int LOANS_MAX = 1024;

    /** A lock that is waited for longer had a long holder. */
    private static final long LONG_NANOS = 50_000_000;

    /** A lock is free when a majority has the holder's changes. This replica may get them a little later. */
    private static final int CATCH_UP_MILLIS = 100;

    private record Lock(int slot, String keyspace) {}

    private static final class Line {
        final Lock lock;
        final Key key;

        /** Those that have come since the lock was last asked for. */
        List<Runnable> waiting = new ArrayList<>();

        Line(Lock lock, Key key) {
            this.lock = lock;
            this.key = key;
        }
    }

    private final Messaging messaging;
    private final DataLoop links;
    private final Map<Lock, Line> lines = new HashMap<>();
    private final ArrayDeque<Line> unasked = new ArrayDeque<>();
    private int loanCount;
    private boolean isAskingSoon;

    LockWaits(Messaging messaging, DataLoop links) {
        this.messaging = messaging;
        this.links = links;
    }

    private SlotOwners owners() {
        return links.execution().owners();
    }

    /** @param key is kept */
    void add(Key key, Runnable then) {
        if (!owners().isLed(key) && !messaging.mayHearCommands(key)) {
            then.run();
            return;
        }
        String keyspace = links.node()
                .ring()
                .keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize())
                .prefix();
        Line line = lines.computeIfAbsent(new Lock(key.slot(), keyspace), lock -> {
            unasked.add(new Line(lock, key));
            return unasked.getLast();
        });
        line.waiting.add(then);
        askSoon();
    }

    private void askSoon() {
        if (!isAskingSoon && !unasked.isEmpty()) {
            isAskingSoon = true;
            links.loop().execute(this::askAll);
        }
    }

    private void askAll() {
        isAskingSoon = false;
        while (loanCount < LOANS_MAX && !unasked.isEmpty()) {
            Line line = unasked.remove();
            List<Runnable> asking = line.waiting;
            line.waiting = new ArrayList<>();
            loanCount++;
            ask(line, asking);
        }
    }

    private void ask(Line line, List<Runnable> asking) {
        long startNanos = links.loop().nanoTime();
        owners().afterLockHolders(line.key, wasFree -> {
            if (links.loop().nanoTime() - startNanos < LONG_NANOS) {
                end(line, asking);
            } else if (wasFree) {
                links.loop().schedule(() -> end(line, asking), CATCH_UP_MILLIS);
            } else {
                // A script may hold its lock for longer than a request for it lasts.
                ask(line, asking);
            }
        });
    }

    private void end(Line line, List<Runnable> asking) {
        loanCount--;
        asking.forEach(Runnable::run);
        if (line.waiting.isEmpty()) {
            lines.remove(line.lock);
        } else {
            unasked.add(line);
        }
        askSoon();
    }
}
