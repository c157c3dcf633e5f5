package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.check.SequenceOrder;
import io.ringtail.simulation.check.SequenceOrder.Access;
import io.ringtail.simulation.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A key that only grows: random commands for it, and its history for {@link SequenceOrder}. Each member of a sorted set
 * and each field of a hash is a counter with a history of its own. Confined to the world's thread.
 */
final class HotKey {
    enum Type {
        COUNTER,
        LIST,
        SORTED_SET,
        HASH,
        STREAM
    }

    /** Enough for a tree of several pages. */
    private static final int MEMBERS = 6;

    /** The name of the only history of a key without members. */
    private static final String WHOLE = "";

    /** What a reply tells: the length of the key, and its last elements. */
    private record Told(long length, List<String> tail) {}

    /** A request that adds one to the length. A counter has no element. */
    private record Growth(String request, List<String> element) {}

    final String name;
    final Type type;

    private final Connections connections;
    private final RandomGenerator random;
    private final List<String> members;
    private final Map<String, List<Access>> histories = new TreeMap<>();
    private List<String> lastElements = List.of();
    private int serial;

    HotKey(String name, Type type, Connections connections, RandomGenerator random) {
        this.name = name;
        this.type = type;
        this.connections = connections;
        this.random = random;
        members = type == Type.SORTED_SET || type == Type.HASH
                ? IntStream.range(0, MEMBERS).mapToObj(i -> "m" + i).toList()
                : List.of(WHOLE);
    }

    Command next() {
        String member = drawMember();
        Growth growth = growth(member);
        String failing = "SREM " + name + " member";
        return switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4 -> read(member);
            case 5 -> new Command(failing, result -> connections.expect(failing, result, "0", Result.WRONGTYPE));
            case 6 -> connections.doomed(Requests.doomed(growth.request, random));
            case 7 -> write(member, Requests.scripted(growth.request), List.of(growth));
            case 8 -> {
                Growth second = growth(member);
                String lines = Requests.transaction(growth.request, failing, second.request);
                yield write(member, lines, List.of(growth, second));
            }
            default -> write(member, growth.request, List.of(growth));
        };
    }

    /** A transaction or a script that reads or increments a counter of another slot, and then makes this key grow. */
    Command after(HotKey counter) {
        String member = drawMember();
        Growth growth = growth(member);
        int added = random.nextInt(2);
        String other = (added == 0 ? "GET " : "INCR ") + counter.name;
        String lines = random.nextInt(4) == 0
                ? Requests.scripted(other, growth.request)
                : Requests.transaction(other, growth.request);
        return new Command(lines, write(member, lines, List.of(growth)).then().andThen(result -> {
            if (result.isAnswered() || added > 0) {
                long length = result.isAnswered() ? count(result.words().getFirst()) : SequenceOrder.UNTOLD;
                counter.note(WHOLE, lines, result, added, new Told(length, List.of()));
            }
        }));
    }

    /** One member is much hotter than the others. */
    private String drawMember() {
        return members.get(random.nextBoolean() ? 0 : random.nextInt(members.size()));
    }

    private Growth growth(String member) {
        String element = "e" + serial++;
        return switch (type) {
            case COUNTER -> new Growth("INCR " + name, List.of());
            case SORTED_SET -> new Growth("ZINCRBY " + name + " 1 " + member, List.of());
            case HASH -> new Growth("HINCRBY " + name + " " + member + " 1", List.of());
            case LIST -> new Growth("RPUSH " + name + " " + element, List.of(element));
            case STREAM -> new Growth("XADD " + name + " * field " + element, List.of(element));
        };
    }

    private Command write(String member, String lines, List<Growth> growths) {
        List<String> elements =
                growths.stream().flatMap(growth -> growth.element.stream()).toList();
        return new Command(lines, result -> {
            boolean isTold = result.isAnswered() && type != Type.STREAM;
            long length = isTold ? count(result.words().getLast()) : SequenceOrder.UNTOLD;
            note(member, lines, result, growths.size(), new Told(length, elements));
        });
    }

    private Command read(String member) {
        Function<List<String>, Told> count = words -> new Told(count(words.getFirst()), List.of());
        return switch (type) {
            case COUNTER -> read(member, "GET " + name, count);
            case SORTED_SET -> read(member, "ZSCORE " + name + " " + member, count);
            case HASH -> read(member, "HGET " + name + " " + member, count);
            case STREAM -> read(member, "XLEN " + name, count);
            case LIST ->
                random.nextBoolean()
                        ? read(member, "LLEN " + name, count)
                        : read(
                                member,
                                Requests.transaction("LLEN " + name, "LINDEX " + name + " -1"),
                                words -> new Told(
                                        count(words.getFirst()),
                                        words.getLast().equals(Result.NIL) ? List.of() : List.of(words.getLast())));
        };
    }

    private Command read(String member, String lines, Function<List<String>, Told> meaning) {
        return new Command(lines, result -> {
            if (result.isAnswered()) {
                note(member, lines, result, 0, meaning.apply(result.words()));
            }
        });
    }

    /** Reads a counter. */
    Command get() {
        return read(WHOLE);
    }

    /** The transaction that adds one to a counter that was read, after {@code WATCH}, as {@code seen}. */
    Command compareAndSet(Result seen) {
        long next = count(seen.text()) + 1;
        String lines = Requests.transaction("SET " + name + " " + next);
        return new Command(lines, result -> {
            if (!result.text().equals(Result.NIL)) {
                note(WHOLE, lines, result, 1, new Told(next, List.of()));
            }
        });
    }

    /** Reads all that the key holds. */
    Command readAll() {
        return switch (type) {
            case COUNTER -> get();
            case LIST -> read(WHOLE, "LRANGE " + name + " 0 -1", this::keep);
            // Each entry is an id, a field and an element.
            case STREAM ->
                read(
                        WHOLE,
                        "XRANGE " + name + " - +",
                        words -> keep(IntStream.range(0, words.size() / 3)
                                .mapToObj(i -> words.get(3 * i + 2))
                                .toList()));
            case SORTED_SET, HASH -> {
                String lines = (type == Type.HASH ? "HMGET " : "ZMSCORE ") + name + " " + String.join(" ", members);
                yield new Command(lines, result -> {
                    for (int i = 0; i < members.size() && result.isAnswered(); i++) {
                        note(
                                members.get(i),
                                lines,
                                result,
                                0,
                                new Told(count(result.words().get(i)), List.of()));
                    }
                });
            }
        };
    }

    private Told keep(List<String> elements) {
        lastElements = elements;
        return new Told(elements.size(), List.of());
    }

    private static long count(String word) {
        return word.equals(Result.NIL) ? 0 : Long.parseLong(word);
    }

    private void note(String member, String lines, Result result, int added, Told told) {
        if (result.status() != Result.Status.REFUSED) {
            String text = Requests.brief(lines) + " → " + result.text();
            histories
                    .computeIfAbsent(member, _ -> new ArrayList<>())
                    .add(new Access(result.span(), text, added, told.length, told.tail));
        }
    }

    /** To be called when {@link #readAll} has succeeded after all other replies. */
    List<Violation> check() {
        List<Violation> violations = new ArrayList<>();
        histories.forEach((member, history) ->
                violations.addAll(SequenceOrder.check((name + " " + member).strip(), history, lastElements)));
        return violations;
    }
}
