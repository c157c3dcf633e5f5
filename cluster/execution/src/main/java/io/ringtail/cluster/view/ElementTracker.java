package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** What a {@link DataView} has to know of the elements of collections. Confined to its thread. */
public interface ElementTracker {
    /** Whether the last element of a collection has expired or was removed, although its header is live. */
    boolean areGone(Key key, Record header);

    /**
     * Gives a collection another expiry, which changes its header and no element.
     *
     * @param change changes {@code header} and stages it
     */
    void expire(Key key, Record header, Runnable change);
}
