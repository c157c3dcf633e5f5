package io.ringtail.engine;

import io.ringtail.engine.record.RecordCursor;

/** A walk over a store whose caller says what it has no use for, so that the store gets rid of it sooner. */
public interface StoreCursor extends RecordCursor {
    /**
     * The record it stands at is something that no reader sees any more: deleted, ended, or void by its collection's
     * header.
     */
    void metInVain();
}
