import java.util.Locale;

/** Stands in for an embedding model: a text's vector counts its words, so texts that share words are near. */
final class WordCounts {
    static final int DIMENSIONS = 384;

    private WordCounts() {}

    static float[] embed(String text) {
        float[] vector = new float[DIMENSIONS];
        for (String word : text.toLowerCase(Locale.ROOT).split("\\W+", -1)) {
            vector[Math.floorMod(word.hashCode(), DIMENSIONS)]++;
        }
        return vector;
    }
}
