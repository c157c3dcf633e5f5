package io.ringtail.server.command.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed path: segments that lead from a value to its matches (RFC 9535). Immutable.
 *
 * @param isLegacy whether it was written without {@code $}. It matches the same, but commands answer one result
 */
record JsonPath(List<Segment> segments, boolean isLegacy) {
    static final JsonPath LEGACY_ROOT = new JsonPath(List.of(), true);

    /** @param descends whether the selectors also apply to all values within the value, as after {@code ..} */
    record Segment(List<Selector> selectors, boolean descends) {
        boolean isSingular() {
            return !descends
                    && selectors.size() == 1
                    && (selectors.getFirst() instanceof Name || selectors.getFirst() instanceof Index);
        }
    }

    /** Picks children of one container. */
    sealed interface Selector {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Name(byte[] quoted) implements Selector {}

    /** @param index counts from the end if it is negative */
    record Index(long index) implements Selector {}

    record Wildcard() implements Selector {}

    /** The end is exclusive. Negative bounds count from the end, and a negative step goes backwards. */
    record Slice(long start, long end, long step) implements Selector {
        long startIn(long count) {
            return bound(start, count);
        }

        long endIn(long count) {
            return bound(end, count);
        }

        private long bound(long index, long count) {
            long least = step < 0 ? -1 : 0;
            return Math.clamp(index < 0 ? count + index : index, least, count + least);
        }
    }

    record Filter(Condition condition) implements Selector {}

    /** What a filter asks of each child. */
    sealed interface Condition {}

    record Any(List<Condition> conditions) implements Condition {}

    record All(List<Condition> conditions) implements Condition {}

    record Not(Condition condition) implements Condition {}

    record Exists(Operand operand) implements Condition {}

    record Comparison(Operand left, Operator operator, Operand right) implements Condition {}

    /** The function {@code match} if the pattern has to match all of the string, and else {@code search}. */
    record Search(Operand string, Operand pattern, boolean isWhole) implements Condition {}

    /** A symbol comes before those that it begins with. */
    enum Operator {
        EQUAL("=="),
        NOT_EQUAL("!="),
        AT_MOST("<="),
        AT_LEAST(">="),
        LESS("<"),
        GREATER(">"),
        MATCHES("=~");

        final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }
    }

    /** Gives values to a condition. A path gives all its matches, and any other operand at most one value. */
    sealed interface Operand {}

    record Literal(ParsedJson json) implements Operand {}

    /** @param isRelative whether it begins with {@code @}, at the child that is tested, and not at the root */
    record Subpath(List<Segment> segments, boolean isRelative) implements Operand {
        boolean isSingular() {
            return segments.stream().allMatch(Segment::isSingular);
        }
    }

    /** The function {@code length}: the characters of a string, or the children of a container. */
    record Length(Operand value) implements Operand {}

    /** The function {@code count}: how many matches a path has. */
    record Count(Subpath path) implements Operand {}

    /** The function {@code value}: the match of a path that has exactly one. */
    record OnlyValue(Subpath path) implements Operand {}

    boolean isRoot() {
        return segments.isEmpty();
    }

    /** Whether it can match only one value. */
    boolean isSingular() {
        return segments.stream().allMatch(Segment::isSingular);
    }

    /** Its last selector if it can match only neighbouring elements of one array; else null. */
    @Nullable
    Slice range() {
        Segment last = isRoot() ? null : segments.getLast();
        return last != null
                        && !last.descends
                        && last.selectors.size() == 1
                        && last.selectors.getFirst() instanceof Slice slice
                        && slice.step == 1
                        && parent().isSingular()
                ? slice
                : null;
    }

    /** The path without its last segment. */
    JsonPath parent() {
        return new JsonPath(segments.subList(0, segments.size() - 1), isLegacy);
    }
}
