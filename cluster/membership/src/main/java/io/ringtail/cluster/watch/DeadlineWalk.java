package io.ringtail.cluster.watch;

import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.watch.Deadlines.Deadline;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Looks through the whole store for the deadlines from some time on, on other threads. Safe for concurrent use. */
final class DeadlineWalk {

    private static final int RETRY_MILLIS = 10;

    /** So that other work gets the thread in between. */
    private static final int SLOTS_PER_TASK = 256;

    private static final long REST_MILLIS_MIN = TimeUnit.MINUTES.toMillis(10);
    private static final int REST_IN_WALKS = 20;

    interface Forecast {
        Deadline next(Key key, Record record, long afterMillis);
    }

    private final Store store;
    private final Loop loop;
    private final KeyWatch.Listener listener;
    private final Forecast forecast;
    private final Consumer<Deadline> found;

    private volatile boolean isStopped;
    private volatile long openMillis = Long.MAX_VALUE;
    private volatile long beganNanos;
    private volatile long longestMillis;

    DeadlineWalk(Store store, Loop loop, KeyWatch.Listener listener, Forecast forecast, Consumer<Deadline> found) {
        this.store = store;
        this.loop = loop;
        this.listener = listener;
        this.forecast = forecast;
        this.found = found;
    }

    /** Not while a walk is under way. */
    void begin(Deadline from) {
        beganNanos = loop.nanoTime();
        openMillis = from.millis();
        offer(from, store.maxHlc(), 0);
    }

    void stop() {
        isStopped = true;
    }

    boolean isUnderWay() {
        return openMillis != Long.MAX_VALUE;
    }

    /** The earliest time at which a deadline may yet be found. */
    long openMillis() {
        return openMillis;
    }

    /** The time between two walks that keeps them at a small part of a core. */
    long restMillis() {
        return Math.max(REST_MILLIS_MIN, REST_IN_WALKS * longestMillis);
    }

    private void offer(Deadline from, long throughHlc, int slot) {
        longestMillis = Math.max(longestMillis, TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - beganNanos));
        if (isStopped || slot == HashSlot.COUNT) {
            openMillis = Long.MAX_VALUE;
            return;
        }
        Runnable retry = () -> loop.schedule(() -> offer(from, throughHlc, slot), RETRY_MILLIS);
        if (!loop.offloadUnhurried(loop.orIfOutOfHeap(() -> walk(from, throughHlc, slot), retry))) {
            retry.run();
        }
    }

    /** Records later than {@code throughHlc} are left out: their writes were heard. */
    private void walk(Deadline from, long throughHlc, int slot) {
        long lastToken = HashSlot.lastToken(slot + SLOTS_PER_TASK - 1);
        try (StoreSession data = store.session();
                RecordCursor cursor = data.scanVersions(HashSlot.firstToken(slot), lastToken)) {
            while (!isStopped && cursor.next()) {
                Record record = cursor.record();
                if (record.hasEnds()
                        && Long.compareUnsigned(record.maxHlc(), throughHlc) <= 0
                        && listener.wants(cursor.key())) {
                    Deadline next = forecast.next(cursor.key(), record, from.millis() - 1);
                    if (next.compareTo(from) >= 0) {
                        found.accept(next);
                    }
                }
            }
        } catch (UncheckedIOException e) {
            listener.failed(new IOException(e));
        }
        offer(from, throughHlc, slot + SLOTS_PER_TASK);
    }
}
