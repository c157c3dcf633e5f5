package io.ringtail.search.query;

import io.ringtail.protocol.DoubleText;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.SchemaField;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the clauses on one field that is no text: tags, numbers, geo radii, vector ranges and KNN. It collects the
 * distances that they yield. Confined to the thread that parses.
 */
final class FieldClauseParser {
    private static final int VECTOR_CLAUSES_MAX = 64;

    /**
     * The name of a field where a query states it.
     *
     * @param offset of the at sign
     */
    record Reference(String name, int offset) {}

    private final QueryText text;
    private final QueryOptions options;
    private final List<ParsedQuery.Distance> distances = new ArrayList<>();
    private int vectorClauses;

    FieldClauseParser(QueryText text, QueryOptions options) {
        this.text = text;
        this.options = options;
    }

    List<ParsedQuery.Distance> distances() {
        return List.copyOf(distances);
    }

    /** Takes {@code @name}. */
    Reference reference() {
        text.expect("@");
        int offset = text.offset() - 1;
        return new Reference(text.name(), offset);
    }

    /**
     * The field, if it has a type. Otherwise dialect 1 gets null and finds nothing, and later dialects get an error.
     */
    @Nullable
    SchemaField resolve(Reference reference, String type) {
        SchemaField field = options.definition().field(reference.name());
        boolean fits = field != null && field.type().keyword().equals(type);
        return options.isFirstDialect() && !fits ? null : require(reference, type);
    }

    private SchemaField require(Reference reference, String type) {
        SchemaField field = known(reference);
        if (!field.type().keyword().equals(type)) {
            throw new SearchException("Expected a " + type + " field" + place(reference));
        }
        return field;
    }

    private SchemaField known(Reference reference) {
        SchemaField field = options.definition().field(reference.name());
        if (field == null) {
            throw new SearchException("Unknown field" + place(reference));
        }
        return field;
    }

    private static String place(Reference reference) {
        return " at offset " + reference.offset() + " near " + reference.name();
    }

    /** Takes what follows {@code ismissing(}. */
    Criterion missing() {
        SchemaField field = known(reference());
        text.expect(")");
        if (!field.has(SchemaField.Flag.INDEXMISSING)) {
            throw new SearchException(
                    "'ismissing' requires field '" + field.name() + "' to be defined with 'INDEXMISSING'");
        }
        return new Criterion.Missing(field);
    }

    /** Takes an operator and a number, as in {@code @price>=5}. Null if no operator comes next. */
    @Nullable
    Criterion comparison(Reference reference) {
        boolean isNegated = text.takes("!=");
        Ranges.Bound lower = Ranges.Bound.LOWEST;
        Ranges.Bound upper = Ranges.Bound.HIGHEST;
        if (isNegated || text.takes("==")) {
            lower = new Ranges.Bound(text.number(), false);
            upper = lower;
        } else if (text.takes(">")) {
            lower = boundBehindOperator();
        } else if (text.takes("<")) {
            upper = boundBehindOperator();
        } else {
            return null;
        }
        Criterion range = Ranges.between(resolve(reference, "NUMERIC"), lower, upper);
        return isNegated ? new Criterion.Not(range) : range;
    }

    private Ranges.Bound boundBehindOperator() {
        boolean isExclusive = !text.takesAtOnce('=');
        return new Ranges.Bound(text.number(), isExclusive);
    }

    /** Takes what follows an opening bracket. */
    Criterion bracketed(Reference reference) {
        if (!options.isFirstDialect() && text.takes("VECTOR_RANGE")) {
            return vectorRange(require(reference, "VECTOR"));
        }
        if (Stream.of("WITHIN", "CONTAINS", "INTERSECTS", "DISJOINT").anyMatch(text::isAt)) {
            throw SearchException.unsupported("GEOSHAPE");
        }
        Ranges.Bound first = bound();
        if (!options.isFirstDialect() && !first.isExclusive() && text.takes("]")) {
            return Ranges.between(resolve(reference, "NUMERIC"), first, first);
        }
        Ranges.Bound second = bound();
        if (text.takes("]")) {
            return Ranges.between(resolve(reference, "NUMERIC"), first, second);
        }
        double radius = bound().value();
        String unit = text.nameOrParameter();
        text.expect("]");
        return Ranges.circle(resolve(reference, "GEO"), first.value(), second.value(), radius, unit);
    }

    private Ranges.Bound bound() {
        boolean isExclusive = text.takes("(");
        double value = text.number();
        text.takes(",");
        return new Ranges.Bound(value, isExclusive);
    }

    private Criterion vectorRange(SchemaField field) {
        double radius = text.number();
        if (radius < 0) {
            throw new SearchException("Error parsing vector similarity query: negative radius (" + DoubleText.of(radius)
                    + ") given in a range query");
        }
        float[] center = vector(field);
        text.expect("]");
        ClauseAttributes attributes = new ClauseAttributes(text, ClauseAttributes.OF_VECTOR_RANGE);
        attributes.readList();
        String name = attributes.distanceName();
        if (name != null) {
            distances.add(distance(name, field, center, radius));
        }
        return attributes.applyTo(
                new Criterion.VectorRange(field, center, radius, attributes.epsilon(field.vectorOptions())));
    }

    /** Takes what follows the arrow at the end of a query. */
    ParsedQuery.Knn knn() {
        text.expect("[");
        text.expect("KNN");
        int count = text.count();
        SchemaField field = require(reference(), "VECTOR");
        float[] center = vector(field);
        ClauseAttributes attributes = new ClauseAttributes(text, ClauseAttributes.OF_KNN);
        while (!text.takes("]")) {
            String attribute = text.name();
            attributes.readValue(attribute.equalsIgnoreCase("AS") ? "YIELD_DISTANCE_AS" : attribute);
        }
        attributes.readList();
        String name = Objects.requireNonNullElse(attributes.distanceName(), "__" + field.name() + "_score");
        distances.addFirst(distance(name, field, center, Double.POSITIVE_INFINITY));
        return new ParsedQuery.Knn(distances.getFirst(), count, attributes.efRuntime(field.vectorOptions()));
    }

    private float[] vector(SchemaField field) {
        if (++vectorClauses > VECTOR_CLAUSES_MAX) {
            throw new SearchException("A query may have at most " + VECTOR_CLAUSES_MAX + " vector clauses");
        }
        return field.vectorOptions().fromQuery(text.parameter());
    }

    private ParsedQuery.Distance distance(String name, SchemaField field, float[] center, double radius) {
        if (options.definition().field(name) != null) {
            throw new SearchException("Property `" + name + "` already exists in schema");
        }
        if (distances.stream().anyMatch(other -> other.name().equals(name))) {
            throw new SearchException("Property `" + name + "` specified more than once");
        }
        return new ParsedQuery.Distance(name, field, center, radius);
    }
}
