package io.ringtail.search.document;

import io.ringtail.search.content.JsonSlice;
import io.ringtail.search.expression.NumberSpelling;
import io.ringtail.search.schema.Coordinates;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.LowerCase;
import io.ringtail.search.text.WordSplitter;
import io.ringtail.search.vector.VectorOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads the value of a hash field, or the matches of a JSON path, as the type of a schema field. In JSON, an array
 * stands for its elements and null stands for no value. Pure.
 */
final class FieldValues {
    /** Of the values in one field of one key. */
    static final int COUNT_MAX = 100_000;

    private FieldValues() {}

    /** The matches of a path that are not null, with the elements of arrays in place of the arrays. */
    static List<JsonSlice> scalars(SchemaField field, byte[] matches) throws UnfitValueException {
        List<JsonSlice> scalars = new ArrayList<>();
        for (JsonSlice match : JsonSlice.of(matches).elements(COUNT_MAX + 1)) {
            if (match.kind() == JsonSlice.Kind.ARRAY) {
                scalars.addAll(match.elements(COUNT_MAX + 1));
            } else {
                scalars.add(match);
            }
            checkCount(field, scalars.size());
        }
        scalars.removeIf(scalar -> scalar.kind() == JsonSlice.Kind.NULL);
        return scalars;
    }

    /** The text of each scalar. Only a numeric field takes numbers, and only a tag field takes booleans. */
    static List<byte[]> texts(SchemaField field, List<JsonSlice> scalars) throws UnfitValueException {
        JsonSlice.Kind expected =
                field.type() instanceof SchemaField.Numeric ? JsonSlice.Kind.NUMBER : JsonSlice.Kind.STRING;
        List<byte[]> texts = new ArrayList<>(scalars.size());
        for (JsonSlice scalar : scalars) {
            boolean isBooleanTag = scalar.kind() == JsonSlice.Kind.BOOLEAN && field.type() instanceof SchemaField.Tag;
            if (scalar.kind() != expected && !isBooleanTag) {
                throw new UnfitValueException(
                        field, "a JSON " + scalar.kind().name().toLowerCase(Locale.ROOT));
            }
            texts.add(scalar.bytes());
        }
        return texts;
    }

    /** The tags in some texts, without the blanks around them. */
    static List<byte[]> tags(SchemaField field, int separator, List<byte[]> texts) throws UnfitValueException {
        List<byte[]> tags = new ArrayList<>();
        for (byte[] text : texts) {
            int start = 0;
            for (int end = 0; end <= text.length; end++) {
                if (end < text.length && (text[end] & 0xFF) != separator) {
                    continue;
                }
                byte[] tag = strip(text, start, end);
                if (tag.length > 0 || field.has(SchemaField.Flag.INDEXEMPTY)) {
                    tags.add(field.has(SchemaField.Flag.CASESENSITIVE) ? tag : LowerCase.of(tag));
                    checkCount(field, tags.size());
                }
                start = end + 1;
            }
        }
        return tags;
    }

    /** Never a negative zero. */
    static double number(SchemaField field, byte[] text) throws UnfitValueException {
        double number = NumberSpelling.parse(text, 0, text.length);
        if (Double.isNaN(number)) {
            throw new UnfitValueException(field, "not a number");
        }
        return number + 0.0;
    }

    static Coordinates point(SchemaField field, byte[] text) throws UnfitValueException {
        Coordinates point = Coordinates.parse(strip(text, 0, text.length));
        if (point == null) {
            throw new UnfitValueException(field, "not a longitude and a latitude");
        }
        return point;
    }

    static float[] vector(SchemaField field, byte[] blob) throws UnfitValueException {
        return checked(field, field.vectorOptions().fromBlob(blob));
    }

    /** Each match of a path is one vector, unless the matches are the numbers of a vector. */
    static List<float[]> vectors(SchemaField field, byte[] matches) throws UnfitValueException {
        List<JsonSlice> found = JsonSlice.of(matches).elements(COUNT_MAX + 1);
        checkCount(field, found.size());
        found.removeIf(match -> match.kind() == JsonSlice.Kind.NULL);
        if (found.stream().anyMatch(match -> match.kind() != JsonSlice.Kind.ARRAY)) {
            return List.of(vector(field, found));
        }
        List<float[]> vectors = new ArrayList<>();
        for (JsonSlice match : found) {
            List<JsonSlice> numbers = match.elements(COUNT_MAX);
            if (!numbers.isEmpty()) {
                vectors.add(vector(field, numbers));
            }
        }
        return vectors;
    }

    private static float[] vector(SchemaField field, List<JsonSlice> scalars) throws UnfitValueException {
        double[] numbers = new double[scalars.size()];
        for (int i = 0; i < numbers.length; i++) {
            JsonSlice scalar = scalars.get(i);
            numbers[i] = NumberSpelling.parse(scalar.text(), scalar.from(), scalar.to());
        }
        return checked(field, field.vectorOptions().fromNumbers(numbers));
    }

    private static float[] checked(SchemaField field, float @Nullable [] vector) throws UnfitValueException {
        if (vector == null) {
            VectorOptions options = field.vectorOptions();
            throw new UnfitValueException(
                    field, "not one vector of " + options.dimensions() + " finite numbers of type " + options.type());
        }
        return vector;
    }

    private static void checkCount(SchemaField field, int count) throws UnfitValueException {
        if (count > COUNT_MAX) {
            throw new UnfitValueException(field, "more than " + COUNT_MAX + " values");
        }
    }

    private static byte[] strip(byte[] text, int from, int to) {
        int start = from;
        int end = to;
        while (start < end && WordSplitter.isBlank(text[start])) {
            start++;
        }
        while (start < end && WordSplitter.isBlank(text[end - 1])) {
            end--;
        }
        return Arrays.copyOfRange(text, start, end);
    }
}
