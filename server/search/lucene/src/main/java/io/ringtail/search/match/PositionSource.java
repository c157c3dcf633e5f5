package io.ringtail.search.match;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.query.Proximity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.jspecify.annotations.Nullable;

/**
 * Where the words of a criterion stand in a document. Phrases, SLOP and INORDER compare these positions. As in Redis, a
 * group in parentheses stands wherever any of its words stands. Immutable.
 */
interface PositionSource {
    /** Reads one segment, in the order of its documents. */
    @FunctionalInterface
    interface Cursor {
        /** In increasing order and each once; empty if the criterion's words do not match the document. */
        int[] positions(int doc) throws IOException;
    }

    Cursor open(LeafReader segment, Allowance allowance) throws IOException;

    static PositionSource ofTerm(Term term) {
        return (segment, _) -> {
            PostingsEnum postings = segment.postings(term, PostingsEnum.POSITIONS);
            int[] none = new int[0];
            return doc -> {
                if (postings == null || (postings.docID() < doc ? postings.advance(doc) : postings.docID()) != doc) {
                    return none;
                }
                int[] positions = new int[postings.freq()];
                for (int i = 0; i < positions.length; i++) {
                    positions[i] = postings.nextPosition();
                }
                return positions;
            };
        };
    }

    /** A group in which {@code needed} sources must match: one of alternatives, and all of a conjunction. */
    static PositionSource ofGroup(List<PositionSource> sources, int needed, @Nullable Proximity proximity) {
        return (segment, allowance) -> {
            List<Cursor> cursors = openAll(sources, segment, allowance);
            return doc -> {
                List<int[]> positions = present(cursors, doc, allowance);
                boolean matches = positions.size() >= needed && (proximity == null || proximity.holds(positions));
                return union(matches ? positions : List.of());
            };
        };
    }

    /**
     * Checks documents that are known to match all operands of a conjunction. An operand without positions has matched
     * by something other than words, and may stand anywhere.
     */
    static CheckedQuery.Check check(
            List<PositionSource> operands, Proximity proximity, LeafReader segment, Allowance allowance)
            throws IOException {
        List<Cursor> cursors = openAll(operands, segment, allowance);
        return doc -> proximity.holds(present(cursors, doc, allowance));
    }

    private static List<Cursor> openAll(List<PositionSource> sources, LeafReader segment, Allowance allowance)
            throws IOException {
        List<Cursor> cursors = new ArrayList<>(sources.size());
        for (PositionSource source : sources) {
            cursors.add(source.open(segment, allowance));
        }
        return cursors;
    }

    private static List<int[]> present(List<Cursor> cursors, int doc, Allowance allowance) throws IOException {
        List<int[]> found = new ArrayList<>();
        for (Cursor cursor : cursors) {
            int[] positions = cursor.positions(doc);
            allowance.spend((1L + positions.length) * Integer.BYTES);
            if (positions.length > 0) {
                found.add(positions);
            }
        }
        return found;
    }

    private static int[] union(List<int[]> lists) {
        if (lists.size() == 1) {
            return lists.getFirst();
        }
        return lists.stream().flatMapToInt(Arrays::stream).sorted().distinct().toArray();
    }
}
