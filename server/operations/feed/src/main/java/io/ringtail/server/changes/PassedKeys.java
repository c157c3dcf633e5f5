package io.ringtail.server.changes;

import io.ringtail.engine.changes.ChangedName;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;

/**
 * Remembers what one reader has lately passed on. Each replica names a change, and this keeps most changes from being
 * read or passed on three times. Forgetting a key only repeats its state. Confined to the reader's loop.
 */
final class PassedKeys {

    private static final long BYTES_MAX = Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 256);
    private static final int ENTRY_BYTES = 160;

    private record Passed(long round, long fingerprint, long expiredMillis) {}

    private final LinkedHashMap<ByteBuffer, Passed> byKey = new LinkedHashMap<>();
    private long bytes;

    /** Whether a change that was stored before a round has been read since. An expiry depends on the time instead. */
    boolean isRead(ChangedName name, long sinceRound) {
        Passed passed = byKey.get(NameMessages.idOf(name.key()));
        return passed != null && passed.round >= sinceRound && passed.expiredMillis >= name.expiredMillis();
    }

    /** Notes a state, and returns whether it differs from the last one of its key. */
    boolean note(KeyState state, long round, long nowMillis) {
        ByteBuffer id =
                ByteBuffer.wrap(Arrays.copyOf(state.key().bytes(), state.key().size()));
        Passed before = byKey.remove(id);
        long knownMillis = before == null ? 0 : before.expiredMillis;
        // A member whose clock is far ahead has named the expiry too early. The others will name it again.
        long expiredMillis = Math.max(knownMillis, state.expiredMillis() < nowMillis ? state.expiredMillis() : 0);
        Passed now = new Passed(round, state.fingerprint(), expiredMillis);
        byKey.put(id, now);
        bytes += before == null ? ENTRY_BYTES + id.limit() : 0;
        while (bytes > BYTES_MAX) {
            bytes -= ENTRY_BYTES + byKey.pollFirstEntry().getKey().limit();
        }
        // The fingerprint of a large value does not show that a field has expired.
        boolean mayHaveLostField = state.type() != null && state.content().isEmpty() && expiredMillis > knownMillis;
        return before == null || before.fingerprint != now.fingerprint || mayHaveLostField;
    }

    void clear() {
        byKey.clear();
        bytes = 0;
    }
}
