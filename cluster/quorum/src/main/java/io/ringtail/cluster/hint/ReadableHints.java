package io.ringtail.cluster.hint;

import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import java.io.UncheckedIOException;

/**
 * A walk over hints that goes on behind damage. What a damaged block held cannot be delivered any more; all other hints
 * still are.
 *
 * <p>The store's listener is told of the damage. Made by {@link HintStore} for one walk; confined to one thread.
 */
final class ReadableHints implements AutoCloseable {
    private final StoreSession session;
    private final long throughToken;
    private RecordCursor cursor;
    /** Where the next hint is looked for when the present place cannot be read; unsigned. */
    private long nextToken;

    private boolean metDamage;

    /** The hints with tokens from one through another, both inclusive, unsigned. */
    ReadableHints(StoreSession session, long fromToken, long throughToken) {
        this.session = session;
        this.throughToken = throughToken;
        this.nextToken = fromToken;
        this.cursor = session.scanVersions(fromToken, throughToken);
    }

    /** Whether hints were passed over that cannot be read. */
    boolean metDamage() {
        return metDamage;
    }

    boolean next() {
        while (true) {
            try {
                boolean isThere = cursor.next();
                if (isThere) {
                    nextToken = cursor.key().token();
                }
                return isThere;
            } catch (UncheckedIOException e) {
                passOver(e);
                if (!goOnBehind()) {
                    return false;
                }
            }
        }
    }

    /** Reads all of the hint that the cursor stands at; false when its value is damaged. */
    boolean readWhole() {
        try {
            cursor.readWhole();
            return true;
        } catch (UncheckedIOException e) {
            passOver(e);
            return false;
        }
    }

    private void passOver(UncheckedIOException failure) {
        if (!(failure.getCause() instanceof CorruptionException)) {
            throw failure;
        }
        metDamage = true;
    }

    /**
     * Has the cursor begin behind what cannot be read; false when nothing there can be. Finds the place in some hundred
     * steps at most: ever longer ones past it, then back by halves.
     */
    private boolean goOnBehind() {
        long damaged = nextToken;
        long readable = damaged;
        long step = 1;
        do {
            damaged = readable;
            if (damaged == throughToken) {
                return false;
            }
            readable = Long.compareUnsigned(step, throughToken - damaged) < 0 ? damaged + step : throughToken;
            step = Math.max(step, step << 1);
        } while (!canBeginAt(readable));
        while (readable - damaged != 1) {
            long middle = damaged + (readable - damaged >>> 1);
            if (canBeginAt(middle)) {
                readable = middle;
            } else {
                damaged = middle;
            }
        }
        nextToken = readable;
        cursor.close();
        cursor = session.scanVersions(readable, throughToken);
        return true;
    }

    private boolean canBeginAt(long token) {
        try (RecordCursor trial = session.scanVersions(token, throughToken)) {
            boolean ignored = trial.next();
            return true;
        } catch (UncheckedIOException e) {
            passOver(e);
            return false;
        }
    }

    /** As {@link RecordCursor#key}. */
    Key key() {
        return cursor.key();
    }

    /** As {@link RecordCursor#record}. */
    Record record() {
        return cursor.record();
    }

    @Override
    public void close() {
        cursor.close();
    }
}
