/**
 * Reads the arguments of the FT commands. It may use {@code expression}, {@code error} and the module {@code protocol}.
 * Read {@link ClauseWords} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.argument;

import org.jspecify.annotations.NullMarked;
