package io.ringtail.search.match;

import io.ringtail.search.query.TermPattern;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.lucene.util.BytesRef;

/**
 * Compares terms with one word by their Levenshtein distance, with the table of Wagner and Fischer. Lucene's automata
 * end at a distance of two, and Redis has three. Confined to one thread.
 */
public final class EditDistance {
    /** The term is within the distance. */
    public static final int NEAR = 0;

    /** The term is not, but a longer one that begins with it may be. */
    static final int FAR = -1;

    private final int[] word;
    private final int distanceMax;
    private final int[] row;

    public EditDistance(TermPattern.Fuzzy pattern) {
        byte[] bytes = pattern.word();
        IntStream.Builder characters = IntStream.builder();
        int offset = 0;
        while (offset < bytes.length) {
            int end = TermPattern.endOfCharacter(bytes, offset, bytes.length);
            characters.add(character(bytes, offset, end));
            offset = end;
        }
        word = characters.build().toArray();
        distanceMax = pattern.distance();
        row = new int[word.length + 1];
    }

    /** The most steps that {@link #compare} takes. */
    public long work(BytesRef term) {
        return (long) row.length * Math.min(term.length + 1, row.length + distanceMax);
    }

    /** {@link #NEAR}, {@link #FAR}, or the size of a prefix of the term that no near term has. */
    public int compare(BytesRef term) {
        Arrays.setAll(row, column -> column);
        int offset = term.offset;
        int to = term.offset + term.length;
        while (offset < to) {
            int end = TermPattern.endOfCharacter(term.bytes, offset, to);
            if (advance(character(term.bytes, offset, end)) > distanceMax) {
                return end - term.offset;
            }
            offset = end;
        }
        return row[word.length] <= distanceMax ? NEAR : FAR;
    }

    /** Computes the next row of the table, and returns its smallest distance. */
    private int advance(int character) {
        int diagonal = row[0]++;
        int smallest = row[0];
        for (int column = 1; column < row.length; column++) {
            int replaced = diagonal + (word[column - 1] == character ? 0 : 1);
            diagonal = row[column];
            row[column] = Math.min(replaced, 1 + Math.min(diagonal, row[column - 1]));
            smallest = Math.min(smallest, row[column]);
        }
        return smallest;
    }

    /** Characters are only tested for equality, so their bytes serve as well as their code points. */
    private static int character(byte[] text, int from, int to) {
        int packed = 0;
        for (int offset = from; offset < to; offset++) {
            packed = packed << Byte.SIZE | (text[offset] & 0xFF);
        }
        return packed;
    }
}
