package io.ringtail.search.query;

import io.ringtail.search.schema.Coordinates;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a document must have to match a query, or a part of one. Immutable; nobody changes the arrays. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public sealed interface Criterion {
    enum Constant implements Criterion {
        EVERYTHING,
        NOTHING
    }

    /**
     * A word in any of some text fields.
     *
     * @param word in lower case
     * @param language finds the words of the same stem too; null for this form alone
     */
    record Word(
            List<SchemaField> fields, byte[] word, @Nullable Language language) implements Criterion {}

    /** Any word or tag that fits a pattern, in any of some fields. */
    record Expansion(List<SchemaField> fields, TermPattern pattern) implements Criterion {}

    /** Any of some tags. They are in lower case unless the field minds case. */
    record Tags(SchemaField field, List<byte[]> tags) implements Criterion {}

    /** Both bounds are inclusive. */
    record Range(SchemaField field, double min, double max) implements Criterion {}

    record Circle(SchemaField field, Coordinates center, double radiusMeters) implements Criterion {}

    /** The radius is inclusive. */
    record VectorRange(SchemaField field, float[] center, double radius, double epsilon) implements Criterion {}

    record Missing(SchemaField field) implements Criterion {}

    record Keys(Set<ByteBuffer> keys) implements Criterion {}

    /** The keys that were last written after a time. */
    record WrittenAfter(long hlc) implements Criterion {}

    /** @param proximity what the positions of the operands' words must fulfil, if anything */
    record And(List<Criterion> operands, @Nullable Proximity proximity) implements Criterion {}

    record Or(List<Criterion> operands) implements Criterion {}

    record Not(Criterion operand) implements Criterion {}

    /** Every document matches, and those that match the operand have a higher score. */
    record Preferred(Criterion operand) implements Criterion {}

    record Weighted(Criterion operand, double weight) implements Criterion {}

    /** Whether the matches may differ in their scores. */
    default boolean ranks() {
        return switch (this) {
            case Word _, Preferred _, Weighted _ -> true;
            case Expansion expansion -> expansion.fields().stream().anyMatch(Criterion::isText);
            case And _, Or _ -> operands().stream().anyMatch(Criterion::ranks);
            case Constant _, Tags _, Range _, Circle _, VectorRange _, Missing _, Keys _, WrittenAfter _, Not _ ->
                false;
        };
    }

    default List<Criterion> operands() {
        return switch (this) {
            case Not not -> List.of(not.operand());
            case Preferred preferred -> List.of(preferred.operand());
            case Weighted weighted -> List.of(weighted.operand());
            default -> List.of();
        };
    }

    /** The criteria without operands, from left to right. Those under a negation come only if asked for. */
    default List<Criterion> leaves(boolean withNegated) {
        List<Criterion> leaves = new ArrayList<>();
        Deque<Criterion> left = new ArrayDeque<>(List.of(this));
        while (!left.isEmpty()) {
            Criterion next = left.pop();
            if (next.operands().isEmpty()) {
                leaves.add(next);
            } else if (withNegated || !(next instanceof Not)) {
                next.operands().reversed().forEach(left::push);
            }
        }
        return leaves;
    }

    default Stream<SchemaField> fieldsRead() {
        return leaves(true).stream().flatMap(leaf -> switch (leaf) {
            case Word word -> word.fields().stream();
            case Expansion expansion -> expansion.fields().stream();
            case Tags tags -> Stream.of(tags.field());
            case Range range -> Stream.of(range.field());
            case Circle circle -> Stream.of(circle.field());
            case VectorRange range -> Stream.of(range.field());
            case Missing missing -> Stream.of(missing.field());
            default -> Stream.empty();
        });
    }

    /** So many fields at the start of the schema give each negated term a field. With fewer, it excludes nothing. */
    default int fieldsNegated() {
        int count = 0;
        for (Criterion part : this instanceof Not ? leaves(true) : operands()) {
            int needed = this instanceof Not
                    ? part.fieldsRead().mapToInt(SchemaField::index).min().orElse(-1) + 1
                    : part.fieldsNegated();
            count = Math.max(count, needed);
        }
        return count;
    }

    default boolean hasIdeograph() {
        return leaves(false).stream()
                .anyMatch(leaf -> leaf instanceof Word word
                        && new String(word.word(), StandardCharsets.UTF_8)
                                .codePoints()
                                .anyMatch(Character::isIdeographic));
    }

    private static boolean isText(SchemaField field) {
        return field.type() instanceof SchemaField.Text;
    }
}
