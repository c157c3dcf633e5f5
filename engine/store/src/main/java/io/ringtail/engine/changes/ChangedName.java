package io.ringtail.engine.changes;

import io.ringtail.engine.record.Key;

/**
 * One entry of a {@link ChangeList}.
 *
 * @param key of a record. That of an element or a page has a subkey
 * @param isHandedOver whether the record came while this node was only receiving the key's partition
 * @param expiredMillis when the key or a field of it has expired; 0 if the record was written
 */
public record ChangedName(Key key, boolean isHandedOver, long expiredMillis) {}
