package io.ringtail.cluster.collection;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** Where the pages of trees are read that the node's cache lacks. Every method may restart the command. */
public interface PageSource {
    /** Reads the record of a page of a collection. It is not live if the page is not there. */
    void read(Key collection, Key page, Record into);

    /** Whether the command misses so many pages that those it is likely to read next are fetched with them. */
    boolean fetchesTogether(Key collection);

    /** The command has read more of one tree than an event loop should. */
    void readsMuch();

    /** What to throw when a page is not there that a root refers to. */
    RuntimeException missing();

    /** The time through which a database has been cleared. */
    long floor(int database);
}
