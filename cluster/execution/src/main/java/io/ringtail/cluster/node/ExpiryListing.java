package io.ringtail.cluster.node;

import io.ringtail.cluster.clock.AgreedClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.watch.Expiry;
import io.ringtail.cluster.watch.KeyWatch;
import io.ringtail.engine.Store;
import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.engine.record.Key;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Puts the expiries of keys into this node's change list, while a feed or a follower reads that list. Nothing is
 * written when a key expires, so the list would not know of it. After a start it goes on at the time that the list
 * remembers. Confined to the control loop, except for what the {@link KeyWatch} calls.
 */
final class ExpiryListing {

    private static final int TICK_MILLIS = 100;
    private static final long DEADLINE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 12;

    /** So far behind, the listing lags. */
    private static final long LAG_MILLIS = 60_000;

    /** The store keeps all expired values that are not listed yet, so the listing must not lag for ever. */
    private static final long LAGGING_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** Within this time all nodes follow a step of the agreed time. */
    private static final long AGREEING_MILLIS = 3_000;

    private final Store store;
    private final WallClock clock;
    private final ChangeList list;
    private final Loop loop;

    private WatchedPrefixes prefixes = WatchedPrefixes.NONE;
    private @Nullable KeyWatch watch;

    /** When the listing last did not lag. */
    private long currentNanos;

    /** The latest time that the clock has shown to the current watch. */
    private long latestMillis;

    ExpiryListing(Store store, WallClock clock, Loop loop) {
        this.store = store;
        this.clock = clock;
        this.list = store.changeList();
        this.loop = loop;
    }

    /** Lists the expiries under other prefixes from now on. */
    void follow(WatchedPrefixes wanted) {
        if (wanted.isEmpty()) {
            stop();
            list.expiriesListed(ChangeList.NO_EXPIRIES);
        } else if (!wanted.hasSamePrefixes(prefixes)) {
            restart(wanted, list.listedExpiryMillis());
        }
    }

    void stop() {
        if (watch != null) {
            watch.stop();
        }
        watch = null;
        prefixes = WatchedPrefixes.NONE;
    }

    private void restart(WatchedPrefixes wanted, long listedMillis) {
        stop();
        currentNanos = loop.nanoTime();
        latestMillis = clock.isKnown() ? clock.millis() : 0;
        long beforeMillis = Math.min(listedMillis, clock.millis() - 1);
        list.expiriesListed(beforeMillis);
        KeyWatch begun =
                new KeyWatch(store, clock, loop, DEADLINE_BYTES_MAX, new Expiries(list, wanted, Long.MAX_VALUE));
        prefixes = wanted;
        watch = begun;
        begun.start(beforeMillis + 1);
        tick(begun);
    }

    private void tick(KeyWatch of) {
        if (of != watch) {
            return;
        }
        // A late write may bring a deadline that has passed. That write is listed itself, so the time need not go back.
        long listedMillis = Math.max(of.reportedMillis(), list.listedExpiryMillis());
        long nowMillis = clock.millis();
        if (nowMillis < latestMillis - AgreedClock.TOLERANCE_MILLIS) {
            // The time has stepped back. Keys that were listed too early are alive, and have to be listed again.
            long throughMillis = latestMillis;
            loop.schedule(() -> listRevived(throughMillis), AGREEING_MILLIS);
            restart(prefixes, Math.min(listedMillis, nowMillis - AgreedClock.TOLERANCE_MILLIS));
            return;
        }
        latestMillis = clock.isKnown() ? Math.max(latestMillis, nowMillis) : latestMillis;
        if (clock.isKnown()) {
            list.expiriesListed(Math.min(listedMillis, nowMillis));
        }
        currentNanos = nowMillis - listedMillis < LAG_MILLIS ? loop.nanoTime() : currentNanos;
        Runnable tickAgain = () -> loop.schedule(() -> tick(of), TICK_MILLIS);
        boolean isLagging = loop.nanoTime() - currentNanos > LAGGING_NANOS_MAX;
        if (!isLagging || !loop.offload(loop.orIfOutOfHeap(() -> giveUp(of, nowMillis), tickAgain))) {
            tickAgain.run();
        }
    }

    /** Lists the keys that had expired by a time which has been taken back. No write tells readers of their return. */
    private void listRevived(long throughMillis) {
        long nowMillis = clock.millis();
        if (watch != null && nowMillis < throughMillis) {
            KeyWatch ahead = new KeyWatch(
                    store, () -> throughMillis, loop, DEADLINE_BYTES_MAX, new Expiries(list, prefixes, nowMillis));
            ahead.start(nowMillis);
            stopWhenThrough(ahead, throughMillis);
        }
    }

    private void stopWhenThrough(KeyWatch ahead, long throughMillis) {
        if (watch == null || ahead.reportedMillis() >= throughMillis - 1) {
            ahead.stop();
        } else {
            loop.schedule(() -> stopWhenThrough(ahead, throughMillis), TICK_MILLIS);
        }
    }

    /** Passes over what has expired until now. Readers are told by their broken positions. */
    private void giveUp(KeyWatch of, long brokenMillis) {
        list.breakPositions("more keys expire than this node can list");
        loop.execute(() -> {
            if (of == watch) {
                restart(prefixes, brokenMillis);
            }
        });
    }

    /** @param latestMillis no later time is listed, because readers would wait for it */
    private record Expiries(ChangeList list, WatchedPrefixes prefixes, long latestMillis) implements KeyWatch.Listener {

        /** The fields of an inode expire under the name that points to it. */
        @Override
        public boolean wants(Key key) {
            return key.database() == Key.HIDDEN_DATABASE || prefixes.covers(key);
        }

        /** The write is listed itself, and its reader finds what the key holds then. */
        @Override
        public boolean wantsOverwritten() {
            return false;
        }

        @Override
        public void expired(Key key, Expiry expiry) {
            list.expired(key, Math.min(expiry.millis(), latestMillis));
        }

        @Override
        public void failed(IOException cause) {
            list.breakPositions("expired keys cannot be read: " + cause.getMessage());
        }

        /** The store lists its writes itself. */
        @Override
        public void changed(Key key, long hlc, long actor) {}

        @Override
        public void cleared() {}
    }
}
