package io.ringtail.server.command.data;

import java.util.Arrays;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * What several sets come to, member by member, in the order that all of them have: their intersection, union or
 * difference. Closes their streams. Made for one command; confined to its thread.
 */
abstract sealed class SetJoin implements AutoCloseable {
    final MemberStream[] sets;
    /** Of each set whether it stands at a member, and not behind its last. */
    final boolean[] at;

    /** The set that stands at the member given out last. */
    private @Nullable MemberStream current;

    private SetJoin(MemberStream[] sets) {
        this.sets = sets;
        this.at = new boolean[sets.length];
    }

    /** The set that stands at the next member. Returns null behind the last, and is not called again then. */
    @Nullable MemberStream next() {
        if (current == null) {
            begin();
        } else {
            pass(current);
        }
        current = find();
        return current;
    }

    /** Moves each set to its first member. */
    void begin() {
        for (int i = 0; i < sets.length; i++) {
            at[i] = sets[i].next();
        }
    }

    /** Moves on from the member given out last. Except in a union, the first set has it, and the others follow. */
    void pass(MemberStream last) {
        at[0] = sets[0].next();
    }

    /** Which set stands at the next member of what they come to; null when there is none. */
    abstract @Nullable MemberStream find();

    /** How many members there are, if not more than {@code limit}, and closes. */
    long count(long limit) {
        try (this) {
            long count = 0;
            while (count < limit && next() != null) {
                count++;
            }
            return count;
        }
    }

    @Override
    public void close() {
        for (MemberStream set : sets) {
            set.close();
        }
    }

    static final class Union extends SetJoin {
        /** The sets that stand at a member, but for the one that has given out the last. */
        private final PriorityQueue<MemberStream> waiting = new PriorityQueue<>(MemberStream::compareTo);

        Union(MemberStream[] sets) {
            super(sets);
        }

        @Override
        void begin() {
            Arrays.stream(sets).forEach(this::advance);
        }

        private void advance(MemberStream set) {
            if (set.next()) {
                waiting.add(set);
            }
        }

        @Override
        void pass(MemberStream last) {
            while (!waiting.isEmpty() && waiting.element().compareTo(last) == 0) {
                advance(waiting.remove());
            }
            advance(last);
        }

        @Override
        @Nullable MemberStream find() {
            return waiting.poll();
        }
    }

    static final class Intersection extends SetJoin {
        Intersection(MemberStream[] sets) {
            super(sets);
        }

        @Override
        @Nullable MemberStream find() {
            if (sets.length > 1 && at[0] && at[1] && !sets[0].approach(sets[1])) {
                return null;
            }
            int agreed = 0;
            // The cursor that is behind moves on to the position of the one ahead, until all are at the same member.
            for (int i = 0, ahead = 0; at[ahead]; i = (i + 1) % sets.length) {
                if (!at[i]) {
                    return null;
                }
                int order = i == ahead ? 0 : sets[i].compareTo(sets[ahead]);
                if (order < 0) {
                    at[i] = sets[i].seek(sets[ahead]);
                    if (!at[i]) {
                        return null;
                    }
                    order = sets[i].compareTo(sets[ahead]);
                }
                agreed = order > 0 ? 1 : agreed + 1;
                ahead = order > 0 ? i : ahead;
                if (agreed >= sets.length) {
                    return sets[ahead];
                }
            }
            return null;
        }
    }

    /** What is in the first and in no other. */
    static final class Difference extends SetJoin {
        Difference(MemberStream[] sets) {
            super(sets);
        }

        @Override
        @Nullable MemberStream find() {
            while (at[0]) {
                boolean isElsewhere = false;
                for (int i = 1; i < sets.length && !isElsewhere; i++) {
                    if (at[i] && sets[i].compareTo(sets[0]) < 0) {
                        at[i] = sets[i].seek(sets[0]);
                    }
                    isElsewhere = at[i] && sets[i].compareTo(sets[0]) == 0;
                }
                if (!isElsewhere) {
                    return sets[0];
                }
                at[0] = sets[0].next();
            }
            return null;
        }
    }
}
