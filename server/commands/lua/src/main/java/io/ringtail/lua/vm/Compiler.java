package io.ringtail.lua.vm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.IdentityHashMap;
import java.util.regex.Pattern;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.jse.JseMathLib;

/**
 * Compiles source text with LuaJ 2, whose compiler makes the instructions of Lua 5.1. Binary chunks are refused, so the
 * machine can trust all instructions. Safe for concurrent use.
 */
public final class Compiler {
    private static final int SYNTAX_NAME_BYTES = 80;
    private static final Pattern MESSAGE = Pattern.compile("(?s).*?chunk:(\\d+): (.*)");

    static {
        // LuaJ folds powers of constants with an approximation until this object has been made.
        var _ = new JseMathLib();
    }

    private Compiler() {}

    /**
     * Compiles a chunk.
     *
     * @throws LuaError with a message, if the text is malformed or too large
     */
    public static Code compile(String text, String source, Budget budget) {
        String name = shortName(source, SYNTAX_NAME_BYTES);
        if (text.startsWith("#")) {
            throw LuaError.of(name + ":1: unexpected symbol near '#'");
        }
        SourceStream stream = new SourceStream(text, name, budget);
        try {
            return new Code(LuaC.compile(stream, "=chunk"), source, new IdentityHashMap<>());
        } catch (org.luaj.vm2.LuaError e) {
            throw LuaError.of(name + ":" + explain(String.valueOf(e.getMessage()), stream));
        } catch (StackOverflowError e) {
            // LuaJ limits the nesting of blocks and expressions, but not the targets of an assignment.
            throw LuaError.of(name + ":" + stream.line() + ": chunk has too many syntax levels");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** LuaJ's messages lack the token. */
    private static String explain(String message, SourceStream stream) {
        var parts = MESSAGE.matcher(message);
        if (!parts.matches()) {
            return stream.line() + ": function or expression too complex";
        }
        String problem = parts.group(2);
        boolean isLimit = problem.contains(" has more than ") || problem.contains("syntax levels");
        String token = problem.startsWith("unfinished") && stream.hasEnded() ? "<eof>" : stream.lastToken();
        return parts.group(1) + ": " + problem + (isLimit ? "" : " near '" + token + "'");
    }

    /** What messages call a chunk, in less than {@code size} bytes. */
    static String shortName(String source, int size) {
        if (source.startsWith("=") || source.startsWith("@")) {
            return source.substring(1, Math.min(source.length(), size));
        }
        int end = 0;
        while (end < Math.min(source.length(), size - 17) && !Strings.isLineEnd(source.charAt(end))) {
            end++;
        }
        return "[string \"" + source.substring(0, end) + (end < source.length() ? "..." : "") + "\"]";
    }
}
