package io.ringtail.cluster.view;

import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Inodes pointer} that a read has followed last. A read of one key takes no lock, and its inode may get
 * another name or be deleted meanwhile. What it has read there stands if the pointer is still the same afterwards.
 * Reused; confined to its thread.
 */
public final class FollowedPointer {
    private final Key name = new Key();
    private byte @Nullable [] pointer;

    public void set(Key at, byte[] followed) {
        name.setEncoded(at.bytes(), 0, at.size());
        pointer = followed;
    }

    public void clear() {
        pointer = null;
    }

    public boolean isSet() {
        return pointer != null;
    }

    public boolean isUnchangedIn(Source source) {
        Record now = new Record();
        source.read(name, now, ValuePart.ALL);
        return now.isLive(0) && now.isPointer() && Arrays.equals(Inodes.pointerOf(now), pointer);
    }
}
