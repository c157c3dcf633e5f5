package io.ringtail.server.changes;

import io.ringtail.engine.record.Key;
import io.ringtail.server.command.dump.Crc64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a key held at one moment. Immutable.
 *
 * @param type as {@code TYPE} answers it; null if the key does not exist
 * @param expireAtMillis 0 for never
 * @param version changes with each write
 * @param content see {@link StateCommand}; empty if the value is too large for that
 * @param expiredMillis when the key or a field of it has expired, if that is why it was read; otherwise 0
 */
public record KeyState(
        Key key, @Nullable String type, long expireAtMillis, long version, List<byte[]> content, long expiredMillis) {

    /** Two states of a key with the same fingerprint are the same. */
    long fingerprint() {
        // Where replicas merge concurrent writes, the content may change under one version.
        long fingerprint = 31 * version + expireAtMillis;
        for (byte[] part : content) {
            fingerprint = Crc64.update(fingerprint + part.length, part, 0, part.length);
        }
        return type == null ? 0 : fingerprint;
    }

    /** Of the content. */
    long bytes() {
        long bytes = key.size();
        for (byte[] part : content) {
            bytes += part.length;
        }
        return bytes;
    }
}
