/**
 * What commands know of the server that they run in: its settings, clients, data and cluster.
 *
 * <p>Uses {@code command}, {@code config}, {@code metrics}, {@code session}, {@code peer} and {@code cluster}.
 * Start reading at {@link io.ringtail.server.command.service.Services}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.service;

import org.jspecify.annotations.NullMarked;
