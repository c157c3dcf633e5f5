package io.ringtail.server.command.json.regex;

import java.util.List;
import java.util.function.IntPredicate;

/**
 * A set of code points, as a test and not as a table of ranges. So a class such as {@code \w} costs nothing to build.
 * Immutable.
 *
 * @param cost about how many simple tests it makes for one character
 */
record CharacterClass(IntPredicate members, int cost) implements Expression {
    /** The operators between the parts of a class in brackets. */
    enum Operator {
        INTERSECTION("&&"),
        DIFFERENCE("--"),
        SYMMETRIC_DIFFERENCE("~~");

        final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }
    }

    static CharacterClass of(IntPredicate members) {
        return new CharacterClass(members, 1);
    }

    /** Both ends are inclusive. */
    static CharacterClass range(int first, int last) {
        return of(each -> each >= first && each <= last);
    }

    static CharacterClass union(List<CharacterClass> classes) {
        CharacterClass[] all = classes.toArray(CharacterClass[]::new);
        IntPredicate members = character -> {
            for (CharacterClass each : all) {
                if (each.has(character)) {
                    return true;
                }
            }
            return false;
        };
        return new CharacterClass(
                members, 1 + classes.stream().mapToInt(CharacterClass::cost).sum());
    }

    boolean has(int character) {
        return members.test(character);
    }

    CharacterClass negated() {
        return new CharacterClass(members.negate(), cost + 1);
    }

    CharacterClass combined(Operator operator, CharacterClass other) {
        IntPredicate result = switch (operator) {
            case INTERSECTION -> each -> has(each) && other.has(each);
            case DIFFERENCE -> each -> has(each) && !other.has(each);
            case SYMMETRIC_DIFFERENCE -> each -> has(each) != other.has(each);
        };
        return new CharacterClass(result, cost + other.cost + 1);
    }

    /** Adds the characters that differ from a member only by case. */
    CharacterClass inAnyCase(boolean isUnicode) {
        IntPredicate result = character -> {
            int other = character;
            do {
                if (has(other) && (isUnicode || other == character || (other | character) < 0x80)) {
                    return true;
                }
                other = CaseFolding.next(other);
            } while (other != character);
            return false;
        };
        return new CharacterClass(result, 2 * cost + 1);
    }
}
