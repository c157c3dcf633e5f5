package io.ringtail.server.command.json.regex;

import java.util.Arrays;

/**
 * Unicode's simple case folding, derived from the JDK's case mappings. The characters that fold to the same one form a
 * cycle, such as k, K and the Kelvin sign. Immutable.
 */
final class CaseFolding {
    /** No character beyond the first two planes has a case. */
    private static final int CASED_LIMIT = 0x20000;

    private static final int BLOCK_SIZE = 256;

    /** The distance from each character to the next of its cycle. Blocks without cased characters share one array. */
    private static final int[][] DISTANCES = new int[CASED_LIMIT / BLOCK_SIZE][];

    private static final int[] UNCASED = new int[BLOCK_SIZE];

    static {
        Arrays.fill(DISTANCES, UNCASED);
        for (int character = 0; character < CASED_LIMIT; character++) {
            int folded = fold(character);
            if (folded != character) {
                link(character, next(folded));
                link(folded, character);
            }
        }
    }

    private CaseFolding() {}

    /** The next character of the cycle; the character itself if it has no other case. */
    static int next(int character) {
        return character < CASED_LIMIT
                ? character + DISTANCES[character / BLOCK_SIZE][character % BLOCK_SIZE]
                : character;
    }

    private static void link(int from, int to) {
        if (DISTANCES[from / BLOCK_SIZE] == UNCASED) {
            DISTANCES[from / BLOCK_SIZE] = new int[BLOCK_SIZE];
        }
        DISTANCES[from / BLOCK_SIZE][from % BLOCK_SIZE] = to - from;
    }

    private static int fold(int character) {
        return switch (character) {
            // The dotted capital I and the dotless small i fold only in Turkic languages.
            case 0x130, 0x131 -> character;
            // These fold, although they have no case mapping to a single character.
            case 0x1FD3 -> 0x390;
            case 0x1FE3 -> 0x3B0;
            case 0xFB05 -> 0xFB06;
            default -> Character.toLowerCase(Character.toUpperCase(character));
        };
    }
}
