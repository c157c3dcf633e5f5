package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.store.StoreSource;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** Long work that a worker of a node alone does for a job before it enters the section. Confined to the worker. */
public final class WorkAhead {
    private final RunContext context;
    private final StoreSource storeSource;

    WorkAhead(RunContext context, StoreSource storeSource) {
        this.context = context;
        this.storeSource = storeSource;
    }

    /** Does the long work for which the last run has ended, if any. */
    public void finish() {
        context.section.workAhead();
    }

    /** Finds elements of a large collection now, if that takes long. */
    public void gather(Key key, Record header, int wanted) {
        storeSource.members.gatherAhead(key, header, wanted);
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
