package io.ringtail.simulation.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Proves that one Redis could have given the replies of a history: there is an order of its commands in which each
 * takes effect between its call and its reply. A command of unknown outcome may take effect at any later time, or
 * never. A value that ends with {@value #EXPIRES} may vanish at any time, once. A command may have to
 * {@linkplain Step#follows follow} earlier commands of its pipeline.
 *
 * <p>The search is that of Wing and Gong, "Testing and Verifying Concurrent Objects", 1993, and visits no state twice.
 */
public final class Linearizability {

    public static final String EXPIRES = "~";

    /** The reply of a script that has raised an error after a command whose changes stay. */
    public static final String HALFWAY = "HALFWAY";

    /** These replies do not tell whether their command has changed anything. */
    private static final Set<String> UNTELLING = Set.of("OK", HALFWAY);

    private static final int SHOWN = 14;

    /** What a command does to the values of keys, and its reply. */
    public interface Meaning {
        String apply(Map<String, String> values);
    }

    /** One command of a history. Without a reply its outcome is unknown. */
    public static final class Step {
        private final String text;
        private final Meaning meaning;
        private final long callNanos;
        private final List<Step> predecessors = new ArrayList<>(0);
        private int index;
        private boolean isTelling = true;
        private long replyNanos = Long.MAX_VALUE;
        private @Nullable String reply;

        public Step(String text, Meaning meaning, long callNanos) {
            this.text = text;
            this.meaning = meaning;
            this.callNanos = callNanos;
        }

        /** Has this command take effect after an earlier one of its history, unless that one gets no reply. */
        public Step follows(Step earlier) {
            predecessors.add(earlier);
            return this;
        }

        /** Says that the reply does not tell whether the command has changed anything, as that of a COPY does not. */
        public Step untelling() {
            isTelling = false;
            return this;
        }

        private boolean mayFollow(BitSet done) {
            for (Step earlier : predecessors) {
                if (earlier.reply != null && !done.get(earlier.index)) {
                    return false;
                }
            }
            return true;
        }

        public Step replied(String with, long nanos) {
            reply = with;
            replyNanos = nanos;
            return this;
        }

        /** Whether its reply fits these values and says that it changes nothing. */
        private boolean onlyReads(Map<String, String> values) {
            if (reply == null || !isTelling || UNTELLING.contains(reply)) {
                return false;
            }
            Map<String, String> after = new HashMap<>(values);
            return reply.equals(meaning.apply(after)) && after.equals(values);
        }

        @Override
        public String toString() {
            String end =
                    reply == null ? "unknown" : String.format(Locale.ROOT, "%s at %.3f ms", reply, replyNanos / 1e6);
            return String.format(Locale.ROOT, "%10.3f ms  %s → %s", callNanos / 1e6, text, end);
        }
    }

    private record State(BitSet done, Map<String, String> values) {}

    private Linearizability() {}

    /** Takes a history of keys that no other commands touch, in the order of the calls */
    public static List<Violation> check(String subject, List<Step> history) {
        for (int i = 0; i < history.size(); i++) {
            history.get(i).index = i;
        }
        Set<State> seen = new HashSet<>();
        Deque<State> open = new ArrayDeque<>(List.of(new State(new BitSet(), Map.of())));
        int furthest = 0;
        int mostDone = -1;
        while (!open.isEmpty()) {
            State state = open.pop();
            if (!seen.add(state)) {
                continue;
            }
            List<Integer> next = new ArrayList<>();
            long dueNanos = Long.MAX_VALUE;
            for (int i = state.done.nextClearBit(0); i < history.size() && history.get(i).callNanos <= dueNanos;
                    i = state.done.nextClearBit(i + 1)) {
                dueNanos = Math.min(dueNanos, history.get(i).replyNanos);
                if (history.get(i).mayFollow(state.done)) {
                    next.add(i);
                }
            }
            if (dueNanos == Long.MAX_VALUE) {
                return List.of();
            }
            // The command that was answered first is tried first.
            next.sort(Comparator.comparingLong(i -> -history.get(i).replyNanos));
            if (state.done.cardinality() > mostDone) {
                mostDone = state.done.cardinality();
                furthest = next.getLast();
            }
            Optional<Integer> read = next.stream().filter(i -> history.get(i).onlyReads(state.values)).findFirst();
            if (read.isPresent()) {
                // Taking it now rules out no order of the others.
                take(state, history.get(read.get()), read.get(), open);
                continue;
            }
            state.values.forEach((key, value) -> {
                if (value.endsWith(EXPIRES)) {
                    Map<String, String> lasting = new HashMap<>(state.values);
                    lasting.remove(key);
                    open.push(new State(state.done, lasting));
                }
            });
            next.forEach(index -> take(state, history.get(index), index, open));
        }
        return List.of(new Violation("Linearizability", subject, evidence(history, furthest), List.of()));
    }

    private static void take(State state, Step step, int index, Deque<State> open) {
        Map<String, String> values = new HashMap<>(state.values);
        String reply = step.meaning.apply(values);
        if (step.reply == null ? !values.equals(state.values) : step.reply.equals(reply)) {
            BitSet done = (BitSet) state.done.clone();
            done.set(index);
            open.push(new State(done, values));
        }
    }

    private static String evidence(List<Step> history, int furthest) {
        StringBuilder text = new StringBuilder("no order of the commands gets past the marked one");
        Step marked = history.get(furthest);
        for (int i = 0; i < history.size(); i++) {
            Step step = history.get(i);
            boolean overlaps = step.replyNanos >= marked.callNanos && step.callNanos <= marked.replyNanos;
            if (overlaps || (i > furthest - SHOWN && i < furthest + SHOWN / 2)) {
                text.append(i == furthest ? "\n  * " : "\n    ").append(step);
            }
        }
        return text.toString();
    }
}
