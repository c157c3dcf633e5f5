package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePatch;

/** Takes the staged changes of a command, in their order. Confined to its thread. */
public interface ChangeSink extends RecordSink {
    void patch(Key key, ValuePatch patch);

    void clear(int database, long hlc);
}
