package io.ringtail.server.command.json.regex;

import java.util.List;

/** A parsed regular expression. Only whether it matches is asked, so it has no captures and no greed. Immutable. */
sealed interface Expression
        permits CharacterClass, Assertion, Expression.Sequence, Expression.Choice, Expression.Repetition {
    record Sequence(List<Expression> parts) implements Expression {}

    record Choice(List<Expression> branches) implements Expression {}

    /** @param most inclusive, or {@link #UNBOUNDED} */
    record Repetition(Expression body, int least, int most) implements Expression {
        static final int UNBOUNDED = -1;
    }
}
