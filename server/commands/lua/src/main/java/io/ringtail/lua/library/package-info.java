/**
 * The libraries that Redis gives to scripts, apart from {@code redis} itself. None reaches a file, a clock or Java.
 *
 * <p>Every loop whose length a script decides charges the budget, and every recursion has a limit. All objects are
 * confined to the thread of their machine. May import {@code lua.vm}. Start reading at
 * {@link io.ringtail.lua.library.StandardLibraries}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.lua.library;

import org.jspecify.annotations.NullMarked;
