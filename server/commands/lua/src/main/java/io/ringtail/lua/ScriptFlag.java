package io.ringtail.lua;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a script or a function declares about itself, in the order in which {@code FUNCTION LIST} shows flags. */
public enum ScriptFlag {
    NO_WRITES,
    ALLOW_OOM,
    ALLOW_STALE,
    NO_CLUSTER,
    ALLOW_CROSS_SLOT_KEYS;

    /** The flag as scripts spell it, such as {@code no-writes}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static @Nullable ScriptFlag of(String text) {
        return Arrays.stream(values()).filter(flag -> flag.text().equals(text)).findAny().orElse(null);
    }
}
