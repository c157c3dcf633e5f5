package io.ringtail.engine;

import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.lock.WriteLock;

/**
 * The parts of a store that most of the others work with. {@link StoreParts} makes them first. Immutable.
 */
record StoreContext(
        StoreOptions options,
        StoreListener listener,
        StoreDirectory directory,
        WriteLock writeLock,
        StoreLog log,
        ChangeList changeList,
        Memtables memtables,
        Maintainers maintainers) {}
