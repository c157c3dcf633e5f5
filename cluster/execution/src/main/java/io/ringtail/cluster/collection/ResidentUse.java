package io.ringtail.cluster.collection;

import io.ringtail.engine.record.Key;

/** The resident tree that an {@link OpenTree} shows: an {@link InPlaceTree} or a {@link ChainedTree}. */
sealed interface ResidentUse permits InPlaceTree, ChainedTree {
    Key key();

    /** When the collection expires; 0 is never. */
    long endMillis();

    /** Makes the command's changes count, and returns whether it has made any. */
    boolean commit(boolean isEmptied);
}
