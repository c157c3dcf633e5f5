package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.store.StoreSource;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/**
 * Work that is done for a job before it enters the exclusive section. All but {@link #prefetch} is long, and is for the
 * workers of a node alone. Confined to its thread.
 */
public final class WorkAhead {
    private final RunContext context;
    private final StoreSource storeSource;

    WorkAhead(RunContext context, StoreSource storeSource) {
        this.context = context;
        this.storeSource = storeSource;
    }

    /** Brings what the next commands will read closer to the processor. */
    public void prefetch(Key[] keys, int count) {
        if (!context.client().hasFetched()) {
            context.overlay.source().prefetch(keys, count);
            context.overlay.residents().prefetch(keys, count);
        }
    }

    /** See {@link StoreSession#readsAhead}. */
    public boolean readsAhead() {
        return context.session.readsAhead();
    }

    public void readAhead(Key key) {
        context.session.readAhead(key);
    }

    /** Does the long work for which the last run has ended, if any. */
    public void finish() {
        context.section.workAhead();
    }

    /** Finds elements of a large collection now, if that takes long. */
    public void gather(Key key, Record header, int wanted, boolean toTake) {
        storeSource.members.gatherAhead(key, header, wanted, toTake);
    }

    /** Copies a large value to where it can grow to {@code size} bytes in place. */
    public void copy(Key key, Record read, int size) {
        if (!read.isCausal() && !context.keepsSiblings.test(key)) {
            boolean ignored = context.storeCommit.preparePatch(key, read, 0, size);
        }
    }

    /** Finds keys now, so that {@link DataView#eachKey} reads only the slots that have changed since. */
    public void findKeys(int database, KeyFilter filter) {
        storeSource.keys.find(database, filter);
    }
}
