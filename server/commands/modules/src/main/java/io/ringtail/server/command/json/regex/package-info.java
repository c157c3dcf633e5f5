/**
 * The regular expressions of JSON paths, in the syntax of Rust's {@code regex} crate, which Redis uses.
 * {@code RegexParser} makes an {@code Expression}, and {@code Regex} compiles and runs it.
 *
 * <p>Uses only the JDK. Start at {@link io.ringtail.server.command.json.regex.Regex}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.json.regex;

import org.jspecify.annotations.NullMarked;
