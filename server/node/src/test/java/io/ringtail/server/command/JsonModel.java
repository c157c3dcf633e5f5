package io.ringtail.server.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One document as a plain tree of objects, and random commands with the replies that this model gives to them. It
 * shares no code with the server. Confined to one thread.
 */
final class JsonModel {
    /** A request, and its reply as {@link RespText} shows it. */
    record Exchange(List<String> request, String reply) {}

    /** An object, an array, or else the text of a scalar. */
    private static final class Value {
        @Nullable
        Map<String, Value> members;

        @Nullable
        List<Value> elements;

        String scalar = "";

        List<Value> children() {
            return members != null ? List.copyOf(members.values()) : elements != null ? elements : List.of();
        }

        boolean isInteger() {
            return scalar.matches("-?\\d+");
        }

        void become(Value other) {
            members = other.members == null ? null : new LinkedHashMap<>();
            if (members != null) {
                other.members.forEach((name, member) -> members.put(name, member.copy()));
            }
            elements = other.elements == null
                    ? null
                    : other.elements.stream().map(Value::copy).collect(Collectors.toCollection(ArrayList::new));
            scalar = other.scalar;
        }

        Value copy() {
            Value copy = new Value();
            copy.become(this);
            return copy;
        }

        String text() {
            if (members != null) {
                return members.entrySet().stream()
                        .map(member -> '"' + member.getKey() + "\":"
                                + member.getValue().text())
                        .collect(Collectors.joining(",", "{", "}"));
            }
            return elements != null ? array(elements.stream().map(Value::text), ",") : scalar;
        }
    }

    private record Match(Value value, @Nullable Match parent) {
        int depth() {
            return parent == null ? 0 : 1 + parent.depth();
        }
    }

    private record Step(String text, Function<Value, List<Value>> children) {}

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "long");
    private static final int TEXT_SIZE_MAX = 40_000;
    private static final int DEPTH_MAX = 5;

    private final String key;
    private final Random random;
    private final Value root = scalar("null");

    private String path = "$";
    private List<Match> matches = List.of();

    JsonModel(String key, long seed) {
        this.key = key;
        this.random = new Random(seed);
    }

    Exchange whole() {
        return new Exchange(List.of("JSON.GET", key), '"' + root.text() + '"');
    }

    Exchange restart() {
        root.become(container(3));
        return new Exchange(List.of("JSON.SET", key, "$", root.text()), "OK");
    }

    Exchange next() {
        if (random.nextInt(100) == 0 || root.text().length() > TEXT_SIZE_MAX) {
            return restart();
        }
        choosePath();
        Value value = value(random.nextInt(3));
        return switch (random.nextInt(19)) {
            case 0 -> exchange("GET", '"' + array(matches.stream().map(each -> each.value.text()), ",") + '"');
            case 1 -> read("ARRLEN", each -> each.elements == null ? "nil" : ":" + each.elements.size());
            case 2 -> read("OBJLEN", each -> each.members == null ? "nil" : ":" + each.members.size());
            case 3 ->
                read(
                        "OBJKEYS",
                        each -> each.members == null
                                ? "nil"
                                : array(each.members.keySet().stream().map(name -> '"' + name + '"'), " "));
            case 4, 5 -> update("SET", value, each -> each.become(value));
            case 6, 7 -> addMember(value);
            case 8, 9 -> update("MERGE", value, each -> merge(each, value));
            case 10 -> delete();
            case 11 -> clear();
            case 12 -> changeScalars();
            case 13 ->
                changeArrays(
                        "ARRAPPEND",
                        elements -> {
                            elements.add(value.copy());
                            return ":" + elements.size();
                        },
                        value.text());
            case 14, 15 -> insert(value);
            case 16 -> pop(random.nextInt(12) - 6);
            case 17 -> trim(random.nextInt(3), random.nextBoolean() ? -2 : 30);
            default -> index(random.nextInt(10));
        };
    }

    private Exchange exchange(String name, String reply, Object... more) {
        List<String> request = new ArrayList<>(List.of("JSON." + name, key, path));
        Arrays.stream(more).map(String::valueOf).forEach(request::add);
        return new Exchange(request, reply);
    }

    private static String array(Stream<String> parts, String separator) {
        return parts.collect(Collectors.joining(separator, "[", "]"));
    }

    // ---- values

    private static Value scalar(String text) {
        Value value = new Value();
        value.scalar = text;
        return value;
    }

    private Value value(int depth) {
        return switch (random.nextInt(depth > 0 ? 12 : 6)) {
            case 0, 1 -> scalar(String.valueOf(random.nextInt(10)));
            case 2 -> scalar(List.of("true", "false", "null").get(random.nextInt(3)));
            case 3, 4 -> scalar(List.of("\"\"", "\"],}\"", "\"\\\"\\\\\"").get(random.nextInt(3)));
            case 5 -> scalar('"' + "x".repeat(random.nextInt(random.nextBoolean() ? 100 : 1500)) + '"');
            default -> container(depth);
        };
    }

    private Value container(int depth) {
        Value value = new Value();
        if (random.nextInt(30) == 0) {
            value.elements = random.longs(random.nextInt(400), 0, 1L << 50)
                    .mapToObj(each -> scalar("" + each))
                    .collect(Collectors.toCollection(ArrayList::new));
            return value;
        }
        int count = random.nextInt(depth == 1 && random.nextInt(8) == 0 ? 40 : 7);
        if (random.nextBoolean()) {
            value.elements = Stream.generate(() -> value(depth - 1))
                    .limit(count)
                    .collect(Collectors.toCollection(ArrayList::new));
        } else {
            value.members = new LinkedHashMap<>();
            for (int i = 0; i < count; i++) {
                value.members.put(name(), value(depth - 1));
            }
        }
        return value;
    }

    private String name() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    // ---- paths

    /** Mostly follows the document, so that the path has matches. */
    private void choosePath() {
        path = "$";
        matches = List.of(new Match(root, null));
        for (int left = random.nextInt(4); left > 0 && !matches.isEmpty(); left--) {
            Value first = matches.getFirst().value;
            if (first.children().isEmpty()) {
                break;
            }
            Step step = step(first);
            boolean descends = random.nextInt(8) == 0;
            path += (descends ? ".." : "") + step.text;
            matches = matches.stream()
                    .flatMap(match -> descends ? withDescendants(match) : Stream.of(match))
                    .flatMap(match -> step.children.apply(match.value).stream().map(child -> new Match(child, match)))
                    .toList();
        }
        if (matches.size() > 50 || matches.stream().anyMatch(match -> match.depth() > DEPTH_MAX)) {
            choosePath();
        }
    }

    private static Stream<Match> withDescendants(Match match) {
        return Stream.concat(
                Stream.of(match),
                match.value.children().stream().flatMap(child -> withDescendants(new Match(child, match))));
    }

    private Step step(Value example) {
        int number = random.nextInt(5);
        String name = name();
        return switch (random.nextInt(10)) {
            case 0 -> new Step("[*]", Value::children);
            case 1 -> filter("@>" + number, each -> each.isInteger() && Long.parseLong(each.scalar) > number);
            case 2 -> filter("@." + name, each -> each.members != null && each.members.containsKey(name));
            case 3 ->
                new Step(
                        "[" + number + "::2]",
                        each -> IntStream.iterate(
                                        number, i -> i < each.children().size(), i -> i + 2)
                                .boxed()
                                .flatMap(i -> element(each, i))
                                .toList());
            case 4 ->
                new Step(
                        "['" + name + "'," + number + ",-1]",
                        each -> Stream.of(member(each, name), element(each, number), element(each, -1))
                                .flatMap(part -> part)
                                .toList());
            default -> {
                int index = random.nextInt(example.children().size());
                String known = example.members == null
                        ? null
                        : List.copyOf(example.members.keySet()).get(index);
                yield known == null
                        ? new Step(
                                "[" + index + "]", each -> element(each, index).toList())
                        : new Step(
                                "['" + known + "']", each -> member(each, known).toList());
            }
        };
    }

    private static Step filter(String text, Predicate<Value> test) {
        return new Step(
                "[?(" + text + ")]",
                each -> each.children().stream().filter(test).toList());
    }

    private static Stream<Value> member(Value of, String name) {
        return Stream.ofNullable(of.members == null ? null : of.members.get(name));
    }

    private static Stream<Value> element(Value of, int index) {
        List<Value> all = Objects.requireNonNullElse(of.elements, List.of());
        int at = index < 0 ? all.size() + index : index;
        return at >= 0 && at < all.size() ? Stream.of(all.get(at)) : Stream.empty();
    }

    // ---- commands

    private Exchange read(String name, Function<Value, String> reply, Object... more) {
        return exchange(name, array(matches.stream().map(match -> reply.apply(match.value)), " "), more);
    }

    /** Inner matches are changed first. */
    private String[] change(Function<Value, String> change) {
        String[] results = new String[matches.size()];
        IntStream.range(0, results.length)
                .boxed()
                .sorted(Comparator.comparingInt(i -> -matches.get(i).depth()))
                .forEachOrdered(i -> results[i] = change.apply(matches.get(i).value));
        return results;
    }

    private Exchange update(String name, Value argument, Consumer<Value> update) {
        if (matches.isEmpty()) {
            return exchange("SET", "nil", argument.text(), "XX");
        }
        change(each -> {
            update.accept(each);
            return "";
        });
        return exchange(name, "OK", argument.text());
    }

    private Exchange addMember(Value value) {
        if (path.matches(".*[.*?:,].*") || matches.getFirst().value.members == null) {
            return whole();
        }
        String name = name() + random.nextInt(3);
        path += "." + name;
        boolean isNew = matches.getFirst().value.members.putIfAbsent(name, value) == null;
        return exchange("SET", isNew ? "OK" : "nil", value.text(), "NX");
    }

    private static void merge(Value target, Value patch) {
        if (patch.members == null) {
            target.become(patch);
            return;
        }
        if (target.members == null) {
            target.become(new Value());
            target.members = new LinkedHashMap<>();
        }
        patch.members.forEach((name, change) -> {
            if (change.scalar.equals("null")) {
                target.members.remove(name);
            } else {
                merge(target.members.computeIfAbsent(name, _ -> scalar("null")), change);
            }
        });
    }

    private List<Match> outermost() {
        Set<Value> all = matches.stream().map(Match::value).collect(Collectors.toSet());
        return matches.stream()
                .filter(match -> Stream.iterate(match.parent, Objects::nonNull, Match::parent)
                        .noneMatch(around -> all.contains(around.value)))
                .distinct()
                .toList();
    }

    private Exchange delete() {
        if (path.equals("$")) {
            return whole();
        }
        List<Match> removed = outermost();
        if (removed.stream().filter(match -> match.depth() == 1).count()
                == root.children().size()) {
            // That would delete the key.
            return whole();
        }
        for (Match match : removed) {
            Value parent = match.parent.value;
            (parent.members != null ? parent.members.values() : parent.elements).remove(match.value);
        }
        return exchange("DEL", ":" + removed.size());
    }

    private Exchange clear() {
        if (path.equals("$") && random.nextInt(5) > 0) {
            return whole();
        }
        int count = 0;
        for (Match match : outermost()) {
            Value value = match.value;
            String before = value.text();
            value.members = value.members == null ? null : new LinkedHashMap<>();
            value.elements = value.elements == null ? null : new ArrayList<>();
            value.scalar = value.isInteger() ? "0" : value.scalar;
            count += value.text().equals(before) ? 0 : 1;
        }
        return exchange("CLEAR", ":" + count);
    }

    private Exchange changeScalars() {
        if (random.nextBoolean()) {
            String[] sums = change(each -> {
                each.scalar = each.isInteger() ? "" + (Long.parseLong(each.scalar) + 7) : each.scalar;
                return each.isInteger() ? each.scalar : "null";
            });
            return exchange("NUMINCRBY", '"' + array(Arrays.stream(sums), ",") + '"', 7);
        }
        String more = "y".repeat(random.nextInt(600));
        String[] sizes = change(each -> {
            if (!each.scalar.startsWith("\"")) {
                return "nil";
            }
            each.scalar = each.scalar.substring(0, each.scalar.length() - 1) + more + '"';
            return ":" + (each.scalar.replaceAll("\\\\.", "_").length() - 2);
        });
        return exchange("STRAPPEND", array(Arrays.stream(sizes), " "), '"' + more + '"');
    }

    private Exchange changeArrays(String name, Function<List<Value>, String> change, Object... more) {
        String[] results = change(each -> each.elements == null ? "nil" : change.apply(each.elements));
        return exchange(name, array(Arrays.stream(results), " "), more);
    }

    private Exchange insert(Value value) {
        int index = random.nextInt(4);
        if (matches.stream().anyMatch(match -> match.value.elements != null && match.value.elements.size() < index)) {
            return exchange("ARRINSERT", "-ERR index out of bounds", index, value.text());
        }
        return changeArrays(
                "ARRINSERT",
                elements -> {
                    elements.addAll(index, List.of(value.copy(), scalar("1")));
                    return ":" + elements.size();
                },
                index,
                value.text(),
                1);
    }

    private Exchange pop(int index) {
        return changeArrays(
                "ARRPOP",
                elements -> {
                    int size = elements.size();
                    return size == 0
                            ? "nil"
                            : '"'
                                    + elements.remove(Math.clamp(index < 0 ? size + index : index, 0, size - 1))
                                            .text()
                                    + '"';
                },
                index);
    }

    private Exchange trim(int start, int stop) {
        return changeArrays(
                "ARRTRIM",
                elements -> {
                    int last = stop < 0 ? Math.max(0, elements.size() + stop) : stop;
                    List<Value> kept =
                            elements.stream().limit(last + 1L).skip(start).toList();
                    elements.retainAll(kept);
                    return ":" + kept.size();
                },
                start,
                stop);
    }

    private Exchange index(int number) {
        return read(
                "ARRINDEX",
                each -> each.elements == null
                        ? "nil"
                        : ":" + each.elements.stream().map(Value::text).toList().indexOf("" + number),
                number);
    }
}
