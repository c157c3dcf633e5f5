package io.ringtail.lua;

import static java.util.Objects.requireNonNull;

import io.ringtail.lua.vm.Strings;

/** A script or a library is malformed, or has failed. The message is the error reply, with its prefix. */
public final class ScriptException extends RuntimeException {
    private final boolean isOutOfMemory;

    /** Takes a Lua string. */
    ScriptException(String reply) {
        this(reply, false);
    }

    ScriptException(String reply, boolean isOutOfMemory) {
        super(Strings.toText(reply).replace('\r', ' ').replace('\n', ' '), null, false, false);
        this.isOutOfMemory = isOutOfMemory;
    }

    /** Whether the script has met the limit of its memory, and has not caught that error. */
    public boolean isOutOfMemory() {
        return isOutOfMemory;
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }
}
