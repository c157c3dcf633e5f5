package io.ringtail.server.command.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.json.regex.Regex;
import io.ringtail.server.command.json.regex.RegexException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Compiles and runs the regular expressions of one command within its budget. Confined to the command's thread. */
final class Regexes {
    private static final int SIZE_MAX = 32 << 10;

    /** Of the bytes of the kept patterns and the states of their automata. A document may hold any number of patterns. */
    private static final int KEPT_SIZE_MAX = 1 << 17;

    private static final int KEPT_COUNT_MAX = 64;
    private static final int STEPS_TO_PARSE_BYTE = 4;
    private static final int STATES_OF_STEP = 8;

    private record Source(ByteBuffer pattern, Regex.Use use) {}

    private final Budget budget;

    /** Empty for an invalid pattern, which matches nothing. */
    private final Map<Source, Optional<Regex>> compiled = new HashMap<>();

    private int keptSize;

    Regexes(Budget budget) {
        this.budget = budget;
    }

    /** The pattern and the text are valid UTF-8. */
    boolean matches(byte[] pattern, Regex.Use use, byte[] text) {
        Call.checkSize("the regular expression", pattern.length, SIZE_MAX);
        Source source = new Source(ByteBuffer.wrap(pattern), use);
        Optional<Regex> regex = compiled.get(source);
        if (regex == null) {
            if (keptSize > KEPT_SIZE_MAX || compiled.size() == KEPT_COUNT_MAX) {
                compiled.clear();
                keptSize = 0;
            }
            regex = compile(pattern, use);
            compiled.put(source, regex);
            keptSize += pattern.length + regex.map(Regex::size).orElse(0);
        }
        return regex.isPresent() && regex.get().matches(text, states -> budget.spend(1 + states / STATES_OF_STEP));
    }

    private Optional<Regex> compile(byte[] pattern, Regex.Use use) {
        budget.spend((long) STEPS_TO_PARSE_BYTE * pattern.length);
        try {
            Regex regex = Regex.compile(new String(pattern, UTF_8), use);
            budget.spend(regex.size());
            return Optional.of(regex);
        } catch (RegexException.Invalid e) {
            return Optional.empty();
        } catch (RegexException.Unsupported e) {
            throw new CommandFailure("ERR the regular expression " + e.getMessage());
        }
    }
}
