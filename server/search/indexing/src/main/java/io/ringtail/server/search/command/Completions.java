package io.ringtail.server.search.command;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.search.query.TermPattern;
import io.ringtail.search.text.LowerCase;
import io.ringtail.server.collection.OpenSortedSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the best suggestions that begin with a prefix. Confined to the thread of its call. */
final class Completions {
    /** The score of a suggestion that equals the prefix, as in Redis' manual. */
    private static final float EXACT_SCORE = 0x1p31f;

    /** What is left of a score if the prefix has a typing error. */
    private static final double FUZZY_SHARE = 0.125;

    /** @param rank of its member */
    record Completion(long rank, float score) {}

    private final OpenSortedSet set;
    private final int countMax;

    /** In lower case. Texts here have one character for each byte. */
    private final String prefix;

    private final TreeSet<Completion> best = new TreeSet<>(
            Comparator.comparingDouble(Completion::score).reversed().thenComparingLong(Completion::rank));
    private long visits;

    Completions(OpenSortedSet set, byte[] prefix, int countMax) {
        this.set = set;
        this.countMax = countMax;
        this.prefix = IndexEntry.text(LowerCase.of(prefix));
    }

    /** The rank behind the members that begin with some bytes. */
    static long behind(OpenSortedSet set, byte[] start) {
        int size = start.length;
        while (size > 0 && start[size - 1] == -1) {
            size--;
        }
        if (size == 0) {
            return set.size();
        }
        byte[] next = Arrays.copyOf(start, size);
        next[size - 1]++;
        return set.countBefore(next, false);
    }

    /** The best first. */
    List<Completion> find(boolean isFuzzy) {
        long rank = 0;
        for (String start : isFuzzy ? nearPrefixes() : Set.of(prefix)) {
            rank = Math.max(rank, set.countBefore(IndexEntry.bytes(start), false));
            long end = behind(set, IndexEntry.bytes(start));
            visit(Math.max(1, end - rank));
            for (byte[] previous = {}; rank < end; rank++) {
                Suggestion suggestion = Suggestion.of(set.at(rank).member());
                // Concurrent writes without a leader may leave two members of one text.
                if (!Arrays.equals(previous, suggestion.text())) {
                    offer(rank, IndexEntry.text(LowerCase.of(suggestion.text())), suggestion.weight());
                }
                previous = suggestion.text();
            }
        }
        return List.copyOf(best);
    }

    /** The more is left to type, the lower the score. */
    private void offer(long rank, String folded, float weight) {
        double score = weight
                * (folded.startsWith(prefix) ? 1 : FUZZY_SHARE)
                / Math.sqrt(1 + Math.abs(folded.length() - prefix.length()));
        best.add(new Completion(rank, folded.equals(prefix) ? EXACT_SCORE : (float) score));
        if (best.size() > countMax) {
            best.pollLast();
        }
    }

    /** The prefix with at most one character left out, added or replaced. Only the characters of members are tried. */
    private SortedSet<String> nearPrefixes() {
        SortedSet<String> near = new TreeSet<>(Set.of(prefix));
        byte[] bytes = IndexEntry.bytes(prefix);
        for (int at = 0; at < bytes.length; ) {
            int next = TermPattern.endOfCharacter(bytes, at, bytes.length);
            near.add(prefix.substring(0, at) + prefix.substring(next));
            byte[] head = Arrays.copyOf(bytes, at);
            long end = behind(set, head);
            for (long rank = set.countBefore(head, true); rank < end; ) {
                visit(1);
                byte[] member = set.at(rank).member();
                byte[] longer = Arrays.copyOf(member, TermPattern.endOfCharacter(member, at, member.length));
                if (member[at] != 0) {
                    near.add(IndexEntry.text(longer) + prefix.substring(at));
                    near.add(IndexEntry.text(longer) + prefix.substring(next));
                }
                rank = behind(set, longer);
            }
            at = next;
        }
        return near;
    }

    private void visit(long members) {
        visits += members;
        set.maybeTakeLongToRead(visits);
    }
}
