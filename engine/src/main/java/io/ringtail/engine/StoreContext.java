package io.ringtail.engine;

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
        Memtables memtables,
        Maintainers maintainers) {}
