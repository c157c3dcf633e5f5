package io.ringtail.lua.vm;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The types of values, and the conversions that need no metamethod. */
public final class Values {
    private static final Object[] NONE = {};

    private Values() {}

    /** The result of a builtin that returns nothing. */
    public static Object[] none() {
        return NONE;
    }

    public static boolean isTrue(@Nullable Object value) {
        return value instanceof Boolean truth ? truth : value != null;
    }

    public static boolean isFunction(@Nullable Object value) {
        return value instanceof FunctionValue;
    }

    public static boolean isStringOrNumber(@Nullable Object value) {
        return value instanceof String || value instanceof Double;
    }

    public static String typeOf(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case String _ -> "string";
            case Double _ -> "number";
            case Boolean _ -> "boolean";
            case HeapObject object -> object.typeName();
            default -> "userdata";
        };
    }

    /** A string or a number as a string; null for other types. */
    public static @Nullable String asString(@Nullable Object value) {
        if (value instanceof Double number) {
            return Numbers.toString(number);
        }
        return value instanceof String text ? text : null;
    }

    /** A number, or the number that a string spells; otherwise null. */
    public static @Nullable Double asNumber(@Nullable Object value, Budget budget) {
        if (value instanceof String text) {
            budget.step(text.length());
            return Numbers.parse(text);
        }
        return value instanceof Double number ? number : null;
    }

    /** What {@code tostring} returns without a metamethod. */
    public static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case Double number -> Numbers.toString(number);
            case HeapObject object -> object.describe();
            default -> value.toString();
        };
    }

    public static boolean rawEquals(@Nullable Object left, @Nullable Object right, Budget budget) {
        if (left instanceof Double x) {
            return right instanceof Double y && x.doubleValue() == y.doubleValue();
        }
        if (left instanceof String text) {
            budget.owe(text.length() / 64);
            return text.equals(right);
        }
        return Objects.equals(left, right);
    }
}
