package io.ringtail.server.command.json;

import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.json.JsonPath.All;
import io.ringtail.server.command.json.JsonPath.Any;
import io.ringtail.server.command.json.JsonPath.Comparison;
import io.ringtail.server.command.json.JsonPath.Condition;
import io.ringtail.server.command.json.JsonPath.Count;
import io.ringtail.server.command.json.JsonPath.Exists;
import io.ringtail.server.command.json.JsonPath.Filter;
import io.ringtail.server.command.json.JsonPath.Index;
import io.ringtail.server.command.json.JsonPath.Length;
import io.ringtail.server.command.json.JsonPath.Literal;
import io.ringtail.server.command.json.JsonPath.Name;
import io.ringtail.server.command.json.JsonPath.Not;
import io.ringtail.server.command.json.JsonPath.OnlyValue;
import io.ringtail.server.command.json.JsonPath.Operand;
import io.ringtail.server.command.json.JsonPath.Operator;
import io.ringtail.server.command.json.JsonPath.Search;
import io.ringtail.server.command.json.JsonPath.Segment;
import io.ringtail.server.command.json.JsonPath.Selector;
import io.ringtail.server.command.json.JsonPath.Slice;
import io.ringtail.server.command.json.JsonPath.Subpath;
import io.ringtail.server.command.json.JsonPath.Wildcard;
import io.ringtail.server.command.json.regex.Regex;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the matches of paths in a document, depth first. It reads only the entries on the way to them. Made for one
 * command; confined to its thread.
 */
final class PathWalk {
    /** Bounds the stack. Only filters that begin at the root again can lead deeper than a document is. */
    private static final int DEPTH_MAX = 4 * ParsedJson.DEPTH_MAX;

    private final Document document;
    private final Budget budget;
    private final JsonValue root;

    private @Nullable Regexes regexes;
    private int depth;

    PathWalk(Document document, Budget budget) {
        this.document = document;
        this.budget = budget;
        this.root = document.root();
    }

    /** The action must not change the document. */
    void forEachMatch(JsonPath path, Consumer<JsonValue> action) {
        walk(root, path.segments(), 0, action);
    }

    private void walk(JsonValue value, List<Segment> segments, int index, Consumer<JsonValue> action) {
        budget.spend(1);
        if (index == segments.size()) {
            action.accept(value);
            return;
        }
        JsonKind kind = value.kind();
        if (!kind.isContainer()) {
            return;
        }
        if (++depth > DEPTH_MAX) {
            throw new CommandFailure("ERR the path and its filters go more than " + DEPTH_MAX + " levels deep");
        }
        Segment segment = segments.get(index);
        Consumer<JsonValue> next = child -> walk(child, segments, index + 1, action);
        for (int i = 0; i < segment.selectors().size(); i++) {
            budget.spend(1);
            select(value, kind, segment.selectors().get(i), next);
        }
        if (segment.descends()) {
            document.forEachChild(value, child -> walk(child, segments, index, action));
        }
        depth--;
    }

    private void select(JsonValue container, JsonKind kind, Selector selector, Consumer<JsonValue> next) {
        switch (selector) {
            case Name name -> {
                JsonValue member = kind == JsonKind.OBJECT ? document.member(container, name.quoted()) : null;
                if (member != null) {
                    next.accept(member);
                }
            }
            case Index index -> {
                if (kind == JsonKind.ARRAY) {
                    selectIndex(document.elements(container), index.index(), next);
                }
            }
            case Slice slice -> {
                if (kind == JsonKind.ARRAY) {
                    selectSlice(document.elements(container), slice, next);
                }
            }
            case Wildcard _ -> document.forEachChild(container, next);
            case Filter filter ->
                document.forEachChild(container, child -> {
                    if (holds(filter.condition(), child)) {
                        next.accept(child);
                    }
                });
        }
    }

    private static void selectIndex(Document.Elements elements, long index, Consumer<JsonValue> next) {
        long at = index < 0 ? elements.count() + index : index;
        if (at >= 0 && at < elements.count()) {
            next.accept(elements.get(at));
        }
    }

    private static void selectSlice(Document.Elements elements, Slice slice, Consumer<JsonValue> next) {
        long end = slice.endIn(elements.count());
        for (long at = slice.startIn(elements.count());
                Long.signum(slice.step()) * (end - at) > 0;
                at += slice.step()) {
            next.accept(elements.get(at));
        }
    }

    // ---- filters

    private boolean holds(Condition condition, JsonValue child) {
        budget.spend(2);
        return switch (condition) {
            case Any any -> any.conditions().stream().anyMatch(each -> holds(each, child));
            case All all -> all.conditions().stream().allMatch(each -> holds(each, child));
            case Not not -> !holds(not.condition(), child);
            case Exists exists -> find(exists.operand(), child).count > 0;
            case Comparison comparison -> compares(comparison.left(), comparison.operator(), comparison.right(), child);
            case Search search -> {
                Regex.Use use = search.isWhole() ? Regex.Use.MATCH : Regex.Use.SEARCH;
                yield anyPair(search.string(), search.pattern(), child, (left, right) -> matches(left, right, use));
            }
        };
    }

    /** One pair of values is enough. As in RFC 9535, two operands without values are equal. */
    private boolean compares(Operand left, Operator operator, Operand right, JsonValue child) {
        if (operator == Operator.NOT_EQUAL) {
            return !compares(left, Operator.EQUAL, right, child);
        }
        Found found = find(left, child, one -> anyValue(right, child, other -> compares(one, operator, other)));
        if (found.count > 0) {
            return found.hasPassed;
        }
        return (operator == Operator.EQUAL || operator == Operator.AT_MOST || operator == Operator.AT_LEAST)
                && find(right, child).count == 0;
    }

    private boolean compares(JsonValue left, Operator operator, JsonValue right) {
        return switch (operator) {
            case EQUAL -> isEqual(left, right);
            case NOT_EQUAL -> !isEqual(left, right);
            case LESS -> isLess(left, right);
            case GREATER -> isLess(right, left);
            case AT_MOST -> isLess(left, right) || isEqual(left, right);
            case AT_LEAST -> isLess(right, left) || isEqual(left, right);
            case MATCHES -> matches(left, right, Regex.Use.OPERATOR);
        };
    }

    private boolean matches(JsonValue string, JsonValue pattern, Regex.Use use) {
        return areStrings(string, pattern) && regexes().matches(pattern.string(), use, string.string());
    }

    /** The values of an operand, and whether one of them has passed a test. */
    private static final class Found implements Consumer<JsonValue> {
        private final Predicate<JsonValue> test;
        private @Nullable JsonValue last;
        private long count;
        private boolean hasPassed;

        Found(Predicate<JsonValue> test) {
            this.test = test;
        }

        @Override
        public void accept(JsonValue value) {
            last = value;
            count++;
            hasPassed = hasPassed || test.test(value);
        }

        /** Null unless there is exactly one. */
        @Nullable
        JsonValue single() {
            return count == 1 ? last : null;
        }
    }

    private boolean anyPair(Operand left, Operand right, JsonValue child, BiPredicate<JsonValue, JsonValue> test) {
        return anyValue(left, child, one -> anyValue(right, child, other -> test.test(one, other)));
    }

    private boolean anyValue(Operand operand, JsonValue child, Predicate<JsonValue> test) {
        return find(operand, child, test).hasPassed;
    }

    private Found find(Operand operand, JsonValue child) {
        return find(operand, child, _ -> true);
    }

    private Found find(Operand operand, JsonValue child, Predicate<JsonValue> test) {
        Found found = new Found(test);
        switch (operand) {
            case Literal literal -> found.accept(literal.json().value());
            case Subpath path -> walk(path.isRelative() ? child : root, path.segments(), 0, found);
            case Count count -> found.accept(integer(find(count.path(), child).count));
            case OnlyValue only -> {
                if (find(only.path(), child).single() instanceof JsonValue value) {
                    found.accept(value);
                }
            }
            case Length length -> {
                JsonValue value = find(length.value(), child).single();
                if (value != null && value.kind().isContainer()) {
                    found.accept(integer(document.count(value)));
                } else if (value != null && value.kind() == JsonKind.STRING) {
                    budget.spendOnText(value.size());
                    found.accept(integer(value.characterCount()));
                }
            }
        }
        return found;
    }

    private static JsonValue integer(long value) {
        return JsonValue.detached(JsonText.ascii(Long.toString(value)));
    }

    private boolean isEqual(JsonValue left, JsonValue right) {
        return document.isEqual(left, right, Document.NumberEquality.BY_VALUE);
    }

    private boolean isLess(JsonValue left, JsonValue right) {
        if (left.kind().isNumeric() && right.kind().isNumeric()) {
            return JsonNumbers.compare(left.text(), right.text()) < 0;
        }
        return areStrings(left, right) && Arrays.compareUnsigned(left.string(), right.string()) < 0;
    }

    private boolean areStrings(JsonValue left, JsonValue right) {
        budget.spendOnText((long) left.size() + right.size());
        return left.kind() == JsonKind.STRING && right.kind() == JsonKind.STRING;
    }

    private Regexes regexes() {
        if (regexes == null) {
            regexes = new Regexes(budget);
        }
        return regexes;
    }
}
