/**
 * The write lock of a store, which is striped by ranges of hash slots. Uses {@code record}. Start at {@link
 * io.ringtail.engine.lock.WriteLock}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.engine.lock;

import org.jspecify.annotations.NullMarked;
