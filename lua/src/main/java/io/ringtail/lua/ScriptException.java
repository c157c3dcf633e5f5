package io.ringtail.lua;

import static java.util.Objects.requireNonNull;

import io.ringtail.lua.vm.Strings;

/** A script or a library is malformed, or has failed. The message is the error reply, with its prefix. */
public final class ScriptException extends RuntimeException {
    /** Takes a Lua string. */
    ScriptException(String reply) {
        super(Strings.toText(reply).replace('\r', ' ').replace('\n', ' '), null, false, false);
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }
}
