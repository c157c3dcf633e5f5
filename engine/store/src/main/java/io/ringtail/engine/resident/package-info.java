/**
 * The collections that a store keeps in memory in their working form, under one budget.
 *
 * <p>Imports {@code record}, {@code tree} and {@code io}. Start reading at {@link
 * io.ringtail.engine.resident.Residents}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.engine.resident;

import org.jspecify.annotations.NullMarked;
