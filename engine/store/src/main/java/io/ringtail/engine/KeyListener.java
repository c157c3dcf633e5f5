package io.ringtail.engine;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;

/**
 * Hears which keys of a store change, whoever changes them. Unlike a {@link MergeListener} it is there only while
 * somebody asks. Called under the store's write lock: it must not block.
 */
public interface KeyListener {
    /** A record was merged into a key or an element. Both are valid until this returns; the value may be missing. */
    void changed(Key key, Record written);

    /** The resident tree of a key has got a new version. Nothing else of the key has changed. */
    void changedInPlace(Key key, long hlc, long actor);

    void cleared(int database);

    /** Keys are about to be dropped without a write. Some may stay after all. Called without the lock. */
    default void discarding(TokenRanges ranges) {}
}
