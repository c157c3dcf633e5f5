package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Adds records to the changes of a command, without a check that could fail. Confined to its thread. */
record Staging(Supplier<Changes> changes, BooleanSupplier isAtomic) implements RecordSink {

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        changes.get().add(key, record, isWhole, isAtomic.getAsBoolean());
    }

    @Override
    public void bury(FreedPages pages) {
        changes.get().addFreed(pages, isAtomic.getAsBoolean());
    }
}
