package io.ringtail.lua;

import io.ringtail.lua.vm.Code;
import io.ringtail.lua.vm.Strings;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A compiled library of functions, made by {@link Interpreter#load}. Every interpreter can call it. Immutable. */
public final class Library {
    private final String name;
    private final String text;
    private final Code compiled;
    private final List<Function> functions;

    /** A function that a library has registered. {@code FCALL} ignores the case of its name. */
    public record Function(String name, @Nullable String description, Set<ScriptFlag> flags) {}

    Library(String name, String text, Code compiled, List<Function> functions) {
        this.name = name;
        this.text = text;
        this.compiled = compiled;
        this.functions = List.copyOf(functions);
    }

    /**
     * The name in the first line of a library, which is not compiled for this.
     *
     * @throws ScriptException if the line is malformed
     */
    public static String nameOf(byte[] code) {
        return Shebang.libraryName(Strings.of(code, 0, code.length));
    }

    public String name() {
        return name;
    }

    /** A copy of the text. */
    public byte[] code() {
        return Strings.bytes(text);
    }

    /** At least one function, in the order of registration. */
    public List<Function> functions() {
        return functions;
    }

    Code compiled() {
        return compiled;
    }
}
