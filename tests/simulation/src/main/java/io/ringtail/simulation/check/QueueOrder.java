package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a list of unique elements is a linearizable queue, and keeps the order of each pipeline. The rules are
 * those of Henzinger, Sezgin and Vafeiadis, "Aspect-Oriented Linearizability Proofs", 2013, and need no search:
 *
 * <ol>
 *   <li>An element is taken only after its push, and only once.
 *   <li>Elements are taken in the order of their pushes.
 *   <li>A pop finds the queue empty only if it can have been empty.
 *   <li>No acknowledged element is lost, but one for each pop of unknown outcome.
 * </ol>
 *
 * <p>Confined to the world's thread.
 */
public final class QueueOrder {
    /** A push or a pop of one element. */
    private record Move(Span span, String element) {}

    /** An element that was pushed and taken. */
    private record Passage(Move push, Move pop) {}

    private final String subject;
    private final List<Move> pushes = new ArrayList<>();
    private final List<Move> pops = new ArrayList<>();
    private final List<Span> emptyPops = new ArrayList<>();
    private int unknownPops;

    public QueueOrder(String subject) {
        this.subject = subject;
    }

    /** Notes a push that was not refused. */
    public void pushed(Span span, String element) {
        pushes.add(new Move(span, element));
    }

    /** Notes a pop. What is left in the end is to be noted as popped, too. */
    public void popped(Span span, String element) {
        pops.add(new Move(span, element));
    }

    public void foundEmpty(Span span) {
        emptyPops.add(span);
    }

    /** Notes a pop of unknown outcome. */
    public void mayHavePopped() {
        unknownPops++;
    }

    /** Returns the first violation, if there is one. */
    public List<Violation> check() {
        String what = firstViolation();
        return what == null ? List.of() : List.of(new Violation("QueueOrder", subject, what, List.of()));
    }

    private @Nullable String firstViolation() {
        Map<String, Move> waiting = new HashMap<>();
        pushes.forEach(push -> waiting.put(push.element, push));
        List<Passage> passages = new ArrayList<>();
        for (Move pop : pops) {
            Move push = waiting.remove(pop.element);
            if (push == null || pop.span.precedes(push.span)) {
                return "an element is taken twice, or without a push before" + line("pop", pop);
            }
            passages.add(new Passage(push, pop));
        }
        List<Move> lost = pushes.stream()
                .filter(push -> push.span.isAnswered() && waiting.containsKey(push.element))
                .toList();
        if (lost.size() > unknownPops) {
            return lost.size() + " elements are lost, and " + unknownPops + " pops have an unknown outcome"
                    + line("push", lost.getFirst());
        }
        return passages.stream()
                .map(passage -> overtaking(passage, passages))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable String overtaking(Passage first, List<Passage> passages) {
        for (Passage second : passages) {
            if (first.push.span.precedes(second.push.span) && second.pop.span.precedes(first.pop.span)) {
                return "an element has overtaken another" + line("push", first.push) + line("push", second.push)
                        + line("pop", second.pop) + line("pop", first.pop);
            }
        }
        for (Span empty : emptyPops) {
            if (first.push.span.precedes(empty) && empty.precedes(first.pop.span)) {
                return "a pop has missed an element" + line("push", first.push) + line("pop", new Move(empty, "nil"))
                        + line("pop", first.pop);
            }
        }
        return null;
    }

    private static String line(String verb, Move move) {
        return "\n    " + move.span + "  " + verb + " " + move.element;
    }
}
