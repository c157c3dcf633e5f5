/**
 * What a type has to supply that Redis has as a module, such as JSON or a Bloom filter. Each such type is a package of
 * its own beside this one. Uses {@code command}, {@code command.dump} and {@code collection}. Start at {@link
 * io.ringtail.server.command.module.ModuleType}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.module;

import org.jspecify.annotations.NullMarked;
