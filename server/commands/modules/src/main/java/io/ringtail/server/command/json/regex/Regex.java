package io.ringtail.server.command.json.regex;

import io.ringtail.server.command.json.regex.Expression.Choice;
import io.ringtail.server.command.json.regex.Expression.Repetition;
import io.ringtail.server.command.json.regex.Expression.Sequence;
import io.ringtail.server.command.json.regex.RegexParser.Brackets;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression as a nondeterministic automaton, which is run in all its states at once (Thompson, "Regular
 * expression search algorithm", 1968). So a match visits each state at most once for each character, and needs no memory
 * beyond the automaton's. It reports its work, and the caller may stop it. Confined to one thread.
 *
 * <p>No library fits: {@code java.util.regex} backtracks, and RE2/J knows word boundaries only in ASCII.
 */
public final class Regex {
    /** Where a path uses a pattern. */
    public enum Use {
        /** The operator {@code =~}: a part of the text has to match. */
        OPERATOR,
        /** The function {@code search}. As in RFC 9485, a dot matches no carriage return, and classes do not nest. */
        SEARCH,
        /** The function {@code match}: like {@link #SEARCH}, but all of the text has to match. */
        MATCH
    }

    /** A counted repetition is compiled into copies, so a short pattern may have very many states. */
    private static final int SIZE_MAX = 100_000;

    /** Of expressions within each other. Bounds the stack. */
    private static final int DEPTH_MAX = 512;

    private static final int WORK_OF_REPORT = 1 << 12;

    /** Takes a character, or tests an assertion, or else leads to two states at no condition. */
    private static final class State {
        private @Nullable CharacterClass characters;
        private @Nullable Assertion assertion;
        private State next = this;
        private State other = this;

        /** The last place in a text at which this state was reached. */
        private long place;
    }

    private final State accepting = new State();
    private final State start;
    private final boolean isAnchored;

    /** The states that were reached at the present place, and have not been visited yet. */
    private final State[] pending;

    /** The states that follow those which have taken the character at the present place. */
    private final State[] advanced;

    private int size = 1;
    private int pendingCount;

    /** Counts on from text to text, so that no state has to be reset. */
    private long place;

    private Regex(Expression expression) {
        start = compile(expression, accepting, 0);
        isAnchored = Assertion.TEXT_START.equals(start.assertion);
        pending = new State[size];
        advanced = new State[size];
    }

    /** @throws RegexException if the pattern is invalid, or beyond a limit */
    public static Regex compile(String pattern, Use use) {
        if (use == Use.OPERATOR) {
            return new Regex(parseOperand(pattern));
        }
        Expression body = RegexParser.parse(pattern, "R", Brackets.FLAT);
        return new Regex(
                use == Use.SEARCH ? body : new Sequence(List.of(Assertion.TEXT_START, body, Assertion.TEXT_END)));
    }

    private static Expression parseOperand(String pattern) {
        try {
            return RegexParser.parse(pattern, "", Brackets.NESTED);
        } catch (RegexException.Invalid e) {
            // RE2 takes a bracket within a class for a character, as in [^[], and so did Ringtail 0.3.0.
            return RegexParser.parse(pattern, "", Brackets.FLAT);
        }
    }

    /** About how many states it has. */
    public int size() {
        return size;
    }

    // ---- compiling

    /** Returns the state from which the expression is matched, and which then leads to {@code next}. */
    private State compile(Expression expression, State next, int depth) {
        if (depth > DEPTH_MAX) {
            throw RegexParser.tooDeep();
        }
        State first = next;
        switch (expression) {
            case CharacterClass characters -> {
                first = newState(next, next);
                first.characters = characters;
            }
            case Assertion assertion -> {
                first = newState(next, next);
                first.assertion = assertion;
            }
            case Sequence(List<Expression> parts) -> {
                // An empty sequence has no state, but its repetitions take time to compile.
                grow();
                for (Expression part : parts.reversed()) {
                    first = compile(part, first, depth + 1);
                }
            }
            case Choice(List<Expression> branches) -> {
                first = compile(branches.getFirst(), next, depth + 1);
                for (Expression branch : branches.subList(1, branches.size())) {
                    first = newState(first, compile(branch, next, depth + 1));
                }
            }
            case Repetition repetition -> first = repeat(repetition, next, depth + 1);
        }
        return first;
    }

    private State repeat(Repetition repetition, State next, int depth) {
        grow();
        State first = next;
        int required = repetition.least();
        if (repetition.most() == Repetition.UNBOUNDED) {
            State loop = newState(next, next);
            loop.other = compile(repetition.body(), loop, depth);
            first = required == 0 ? loop : loop.other;
            required--;
        }
        for (int i = repetition.least(); i < repetition.most(); i++) {
            first = newState(next, compile(repetition.body(), first, depth));
        }
        for (int i = 0; i < required; i++) {
            first = compile(repetition.body(), first, depth);
        }
        return first;
    }

    private State newState(State next, State other) {
        grow();
        State state = new State();
        state.next = next;
        state.other = other;
        return state;
    }

    private void grow() {
        if (++size > SIZE_MAX) {
            throw new RegexException.Unsupported(
                    "has more than " + SIZE_MAX + " states when its counted repetitions are written out");
        }
    }

    // ---- matching

    /**
     * @param text valid UTF-8
     * @param work is told again and again how many simple tests have been made since it was last told. It may throw
     */
    public boolean matches(byte[] text, IntConsumer work) {
        int before = Assertion.NONE;
        int advancedCount = 0;
        int tests = 0;
        for (int at = 0; ; ) {
            int character = at < text.length ? codePointAt(text, at) : Assertion.NONE;
            place++;
            pendingCount = 0;
            reach(start);
            while (advancedCount > 0) {
                reach(advanced[--advancedCount]);
            }
            while (pendingCount > 0) {
                State state = pending[--pendingCount];
                if (state.characters != null) {
                    tests += state.characters.cost();
                    if (character != Assertion.NONE && state.characters.has(character)) {
                        advanced[advancedCount++] = state.next;
                    }
                } else if (state.assertion == null || state.assertion.test().holds(before, character)) {
                    reach(state.next);
                    reach(state.other);
                }
                if (++tests > WORK_OF_REPORT) {
                    work.accept(tests);
                    tests = 0;
                }
            }
            if (accepting.place == place || character == Assertion.NONE || (isAnchored && advancedCount == 0)) {
                work.accept(tests);
                return accepting.place == place;
            }
            before = character;
            at += encodedSize(text[at]);
        }
    }

    private void reach(State state) {
        if (state.place != place) {
            state.place = place;
            pending[pendingCount++] = state;
        }
    }

    /** The first byte of a character beyond ASCII has a leading 1 for each of the character's bytes. */
    private static int encodedSize(byte first) {
        return first >= 0 ? 1 : Integer.numberOfLeadingZeros(~first << 24);
    }

    private static int codePointAt(byte[] text, int at) {
        int size = encodedSize(text[at]);
        int codePoint = size == 1 ? text[at] : text[at] & 0x7F >> size;
        for (int i = 1; i < size; i++) {
            codePoint = codePoint << 6 | text[at + i] & 0x3F;
        }
        return codePoint;
    }
}
