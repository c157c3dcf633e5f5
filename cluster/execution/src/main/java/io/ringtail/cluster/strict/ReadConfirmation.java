package io.ringtail.cluster.strict;

import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replication.EntryListener;
import org.jspecify.annotations.Nullable;

/**
 * An empty entry that has a command's reads confirmed before its chunks go out. The chunks take their slot out of sync,
 * so the entry that names them can confirm nothing. Confined to its event loop.
 */
record ReadConfirmation(EntryEnding command, Runnable upload) implements EntryListener {
    @Override
    public WriteGroup group() {
        return command.group();
    }

    @Override
    public void ended(Fate fate, @Nullable Failure failure) {
        if (fate.isDone()) {
            upload.run();
        } else {
            command.ended(Fate.VOID, failure);
        }
    }
}
