package io.ringtail.lua;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Code;
import io.ringtail.lua.vm.Compiler;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Strings;
import java.lang.ref.SoftReference;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;

/**
 * The text of an {@code EVAL} script, with its digest and its flags. Safe for concurrent use.
 *
 * <p>The first interpreter that needs the compiled code leaves it here for all others. So an event loop can run a
 * script that takes too long for it to compile. The garbage collector drops the code when the heap is short.
 */
public final class Script {
    private final String text;
    private final String sha;
    private final Set<ScriptFlag> flags;
    private volatile SoftReference<Code> compiled = new SoftReference<>(null);

    private Script(byte[] body) {
        text = Strings.of(body, 0, body.length);
        sha = sha(body, 0, body.length);
        flags = flags(body, 0, body.length);
    }

    /**
     * Reads the first line, and does not compile.
     *
     * @throws ScriptException if the shebang is malformed
     */
    public static Script of(byte[] body) {
        return new Script(body);
    }

    /**
     * The flags of a text, at a cost that does not grow with it.
     *
     * @throws ScriptException if the shebang is malformed
     */
    public static Set<ScriptFlag> flags(byte[] array, int offset, int size) {
        String start = Strings.of(array, offset, Math.min(size, Shebang.MAX_LINE_BYTES + 1));
        return Shebang.isIn(start) ? Shebang.scriptFlags(start) : Set.of();
    }

    /** The SHA-1 digest of the bytes, as 40 lower-case digits. */
    public static String sha(byte[] array, int offset, int size) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            digest.update(array, offset, size);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-1", e);
        }
    }

    public String sha() {
        return sha;
    }

    /** A copy of the text. */
    public byte[] body() {
        return Strings.bytes(text);
    }

    /** Bytes of the text. */
    public int size() {
        return text.length();
    }

    /** Whether the script begins with {@code #!lua}. Such a script counts as writing unless its flags say otherwise. */
    public boolean hasShebang() {
        return Shebang.isIn(text);
    }

    public Set<ScriptFlag> flags() {
        return flags;
    }

    Code code(Budget budget) {
        Code code = compiled.get();
        if (code == null) {
            try {
                code = Compiler.compile(Shebang.strip(text), "@user_script", budget);
            } catch (LuaError e) {
                throw new ScriptException("ERR Error compiling script (new function): " + e.value());
            }
            compiled = new SoftReference<>(code);
        }
        return code;
    }
}
