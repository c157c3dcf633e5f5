package io.ringtail.engine;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.ResidentHost;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.locks.LockSupport;

/** A store as its resident collections see it. Guarded by the write lock, as {@link ResidentHost} says. */
final class StoreResidence implements ResidentHost {
    /** Leaves a write-back 25 MB a second. */
    private static final long STEP_PAUSE_NANOS = 5_000_000;

    private final StoreContext context;
    private final StoreWrites writes;
    private final StoreSession session;

    StoreResidence(StoreContext context, StoreWrites writes) {
        this.context = context;
        this.writes = writes;
        this.session = new StoreSession(context, writes);
    }

    @Override
    public boolean tryRead(Key key, Record into, boolean mayWait) {
        try {
            Lookup lookup = mayWait ? session.get(key, into, true) : session.getAndMark(key, into, ValuePart.ALL);
            if (lookup == Lookup.MISSING) {
                into.clear();
            }
            return lookup != Lookup.COLD;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            session.release();
        }
    }

    @Override
    public RecordCursor scanMembers(Key key, int type, Record header) {
        try (StoreSession own = new StoreSession(context, writes)) {
            if (own.get(key, header, true) == Lookup.MISSING) {
                header.clear();
            }
            return own.scanVersionsBehind(MemberKeys.before(key, type, 0), key.token(), key.token());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void warm(Key key) {
        try (StoreSession own = new StoreSession(context, writes)) {
            Lookup ignored = own.get(key, new Record(), true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void writeBack(Key key, Record record) {
        writes.writeBack(key, record);
    }

    @Override
    public void logAhead(Key key, Record record) {
        writes.logAhead(key, record);
    }

    @Override
    public void logDelta(Key key, long hlc, long actor, byte[] array, int offset, int size) {
        writes.logDelta(key, hlc, actor, array, offset, size);
    }

    @Override
    public long floor(int database) {
        return context.memtables().view().floors.of(database);
    }

    @Override
    public LogStart logStart() {
        return context.log().lastRestart();
    }

    @Override
    public long replayNanos() {
        return context.log().replayNanos();
    }

    @Override
    public long replayNanosMax() {
        return ReplayCost.allowedNanos(context.options());
    }

    @Override
    public void keepPace() {
        if (context.maintainers().flushing().isRunning() && context.memtables().tooManyWait()) {
            LockSupport.parkNanos(STEP_PAUSE_NANOS);
        }
    }

    @Override
    public long loggedBytes() {
        return context.log().loggedBytes();
    }

    @Override
    public long nanos() {
        return context.options().sources().nanos().getAsLong();
    }

    @Override
    public void wake() {
        context.maintainers().keeping().wake();
    }

    @Override
    public void append() {
        try {
            long ignored = writes.append();
        } catch (IOException keptByTheLog) {
            // The log keeps the frame and has writes refused, until a later append succeeds.
            return;
        }
    }
}
