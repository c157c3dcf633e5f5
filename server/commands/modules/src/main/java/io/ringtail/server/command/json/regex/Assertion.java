package io.ringtail.server.command.json.regex;

import java.util.function.IntPredicate;

/** Matches no character, but a place between two. Immutable. */
record Assertion(Test test) implements Expression {
    /** Stands for the character before the first and behind the last. */
    static final int NONE = -1;

    static final Assertion TEXT_START = new Assertion((before, _) -> before == NONE);
    static final Assertion TEXT_END = new Assertion((_, after) -> after == NONE);
    static final Assertion LINE_START = new Assertion((before, _) -> before == NONE || before == '\n');
    static final Assertion LINE_END = new Assertion((_, after) -> after == NONE || after == '\n');

    static final Assertion CRLF_LINE_START =
            new Assertion((before, after) -> before == NONE || before == '\n' || (before == '\r' && after != '\n'));

    static final Assertion CRLF_LINE_END =
            new Assertion((before, after) -> after == NONE || after == '\r' || (after == '\n' && before != '\r'));

    interface Test {
        boolean holds(int before, int after);
    }

    /** Is told of each of the two characters whether it belongs to a word. */
    interface WordTest {
        boolean holds(boolean before, boolean after);
    }

    static Assertion ofWords(IntPredicate word, WordTest test) {
        return new Assertion(
                (before, after) -> test.holds(before != NONE && word.test(before), after != NONE && word.test(after)));
    }
}
