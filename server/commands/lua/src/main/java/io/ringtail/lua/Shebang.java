package io.ringtail.lua;

import io.ringtail.lua.vm.Strings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the first line of a script, {@code #!lua flags=no-writes}, or of a library, {@code #!lua name=locks}. */
final class Shebang {
    /** What a library or a function may be called. */
    static final Pattern NAME = Pattern.compile("\\w+");

    static final String BAD_NAME = "Library names can only contain letters, numbers, or underscores(_) "
            + "and must be at least one character long";

    static final int MAX_LINE_BYTES = 4096;

    private Shebang() {}

    static boolean isIn(String text) {
        return text.startsWith("#!");
    }

    /** Empties the line, so that the other lines keep their numbers. */
    static String strip(String text) {
        return isIn(text) ? text.substring(text.indexOf('\n')) : text;
    }

    static Set<ScriptFlag> scriptFlags(String text) {
        List<String> words = words(line(text, "ERR Invalid script shebang"), "ERR Invalid engine in script shebang");
        String engine = words.removeFirst();
        if (!engine.equals("#!lua")) {
            throw new ScriptException("ERR Unexpected engine in script shebang: " + engine);
        }
        Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
        for (String word : words) {
            if (!word.startsWith("flags=")) {
                throw new ScriptException("ERR Unknown lua shebang option: " + word);
            }
            String names = word.substring("flags=".length());
            for (String name : names.isEmpty() ? new String[0] : names.split(",", -1)) {
                ScriptFlag flag = ScriptFlag.of(name);
                if (flag == null) {
                    throw new ScriptException("ERR Unexpected flag in script shebang: " + name);
                }
                flags.add(flag);
            }
        }
        return Collections.unmodifiableSet(flags);
    }

    static String libraryName(String text) {
        if (!isIn(text)) {
            throw new ScriptException("ERR Missing library metadata");
        }
        String malformed = "ERR Invalid library metadata";
        List<String> words = words(line(text, malformed), malformed);
        String engine = words.removeFirst().substring(2);
        String name = null;
        for (String word : words) {
            if (!word.toLowerCase(Locale.ROOT).startsWith("name=")) {
                throw new ScriptException("ERR Invalid metadata value given: " + word);
            }
            if (name != null) {
                throw new ScriptException("ERR Invalid metadata value, name argument was given multiple times");
            }
            name = word.substring("name=".length());
        }
        if (name == null) {
            throw new ScriptException("ERR Library name was not given");
        }
        if (!NAME.matcher(name).matches()) {
            throw new ScriptException("ERR " + BAD_NAME);
        }
        if (!engine.equalsIgnoreCase("lua")) {
            throw new ScriptException("ERR Engine '" + engine + "' not found");
        }
        return name;
    }

    private static String line(String text, String error) {
        int end = text.indexOf('\n');
        if (end < 0 || end > MAX_LINE_BYTES) {
            throw new ScriptException(error);
        }
        return text.substring(0, end + 1);
    }

    private static List<String> words(String line, String error) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        int at = 0;
        while (at < line.length()) {
            char c = line.charAt(at++);
            if (c == '"' || c == '\'') {
                int end = line.indexOf(c, at);
                if (end < 0 || !Strings.isSpace(line.charAt(end + 1))) {
                    throw new ScriptException(error);
                }
                word.append(line, at, end);
                at = end + 1;
            } else if (!Strings.isSpace(c)) {
                word.append(c);
            } else if (!word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
            }
        }
        return words;
    }
}
