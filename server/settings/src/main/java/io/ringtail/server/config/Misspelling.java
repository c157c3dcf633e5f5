package io.ringtail.server.config;

import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a mistyped name from a new one, by the Damerau-Levenshtein distance: how many letters are added, dropped,
 * replaced, or swapped with their neighbour. Pure.
 */
public final class Misspelling {
    private Misspelling() {}

    /** The known name that is nearest to {@code word}, if it is at most {@code editsMax} edits away. */
    public static @Nullable String of(String word, Stream<String> known, int editsMax) {
        return known.filter(name -> Math.abs(name.length() - word.length()) <= editsMax)
                .filter(name -> distance(word, name) <= editsMax)
                .min(Comparator.<String>comparingInt(name -> distance(word, name))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }

    private static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
