package io.ringtail.server.command;

import io.ringtail.engine.record.Key;
import org.jspecify.annotations.Nullable;

/** What this node remembers of the commands on a key. An interface, so that handlers know no metrics. */
@FunctionalInterface
public interface KeyUses {

    /** When no use is remembered, the idle time is {@link Long#MAX_VALUE}. */
    record Use(long idleMillis, int count) {}

    /** Null for a key that is in no LRU or LFU cache: its uses are not followed. */
    @Nullable Use of(Key key);
}
