package io.ringtail.lua.vm;

import java.util.Set;

/**
 * Keeps LuaJ away from a bug of its compiler: {@code ((1 or false) and true) or false} would yield 1.
 *
 * <p>The bug needs a constant boolean as the left operand of {@code and} or {@code or}. Such an operand ends with a
 * literal, and maybe with closing parentheses. There the guard inserts {@code ^"mark"}. No operator binds more tightly,
 * and the compiler cannot fold this one. {@link Operators} returns the left operand of such a power as it is.
 */
final class ConstantGuard {
    static final String MARK = "\1not a constant\1";

    private static final Set<String> COMPARISONS = Set.of("==", "~=", "<", "<=", ">", ">=");
    private static final Set<String> LITERALS = Set.of("true", "false", "nil");

    private boolean mayBeConstant;
    private boolean followsComparison;

    /** Sees every token in order, and returns what to insert before it. */
    String before(String token, boolean isNumeral) {
        boolean guards = mayBeConstant && (token.equals("and") || token.equals("or"));
        if (!token.equals(")")) {
            boolean isString = token.length() > 1 && "\"'[".indexOf(token.charAt(0)) >= 0;
            mayBeConstant = !followsComparison && (isNumeral || isString || LITERALS.contains(token));
        }
        followsComparison = COMPARISONS.contains(token);
        return guards ? "^'" + MARK + "'" : "";
    }
}
