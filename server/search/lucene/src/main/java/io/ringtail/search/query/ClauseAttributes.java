package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.vector.VectorOptions;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a clause, as in {@code =>{$weight: 2; $slop: 1}}. Each is null unless the query names it. Confined
 * to the thread that parses.
 */
final class ClauseAttributes {
    private static final double WEIGHT_MAX = 1e9;

    // The attributes that each kind of clause may have.
    static final Set<String> OF_PLAIN = Set.of("WEIGHT", "SLOP", "INORDER", "PHONETIC");
    static final Set<String> OF_VECTOR_RANGE = Set.of("WEIGHT", "YIELD_DISTANCE_AS", "EPSILON");
    static final Set<String> OF_KNN = Set.of(
            "YIELD_DISTANCE_AS", "EF_RUNTIME", "SEARCH_WINDOW_SIZE", "HYBRID_POLICY", "BATCH_SIZE", "SHARD_K_RATIO");

    private final QueryText text;
    private final Set<String> allowed;
    private @Nullable Double weight;
    private @Nullable Integer slop;
    private @Nullable Boolean isInOrder;
    private @Nullable String distanceName;
    private @Nullable Double epsilon;
    private @Nullable Integer efRuntime;

    ClauseAttributes(QueryText text, Set<String> allowed) {
        this.text = text;
        this.allowed = allowed;
    }

    /** Takes an arrow and a list in braces, if they come next. */
    boolean readList() {
        int start = text.offset();
        if (!text.takes("=>") || !text.takes("{")) {
            text.seek(start);
            return false;
        }
        while (!text.takes("}")) {
            text.expect("$");
            String name = text.name();
            text.expect(":");
            readValue(name);
            text.takes(";");
        }
        return true;
    }

    /** Takes the value of an attribute. */
    void readValue(String name) {
        String attribute = name.toUpperCase(Locale.ROOT);
        if (!allowed.contains(attribute)) {
            throw new SearchException("Invalid attribute " + name);
        }
        switch (attribute) {
            case "WEIGHT" -> weight = numberWithin(name, 0, WEIGHT_MAX);
            case "SLOP" -> {
                int words = (int) numberWithin(name, -1, Integer.MAX_VALUE);
                slop = words < 0 ? Proximity.ANY_SLOP : words;
            }
            case "INORDER" -> isInOrder = truth(name);
            case "PHONETIC" -> {
                if (truth(name)) {
                    throw SearchException.unsupported("PHONETIC");
                }
            }
            case "YIELD_DISTANCE_AS" -> distanceName = text.nameOrParameter();
            case "EPSILON" -> epsilon = numberWithin(name, Double.MIN_VALUE, Double.MAX_VALUE);
            case "EF_RUNTIME", "SEARCH_WINDOW_SIZE" -> efRuntime = (int) numberWithin(name, 1, Integer.MAX_VALUE);
            // The rest are hints for Redis' ways to filter and to gather, and have no effect.
            case "HYBRID_POLICY" -> text.nameOrParameter();
            default -> text.number();
        }
    }

    /** The criterion with the proximity and the weight that the attributes state. */
    Criterion applyTo(Criterion criterion) {
        Criterion applied = criterion;
        if (criterion instanceof Criterion.And(List<Criterion> operands, Proximity old)
                && (slop != null || isInOrder != null)) {
            int oldSlop = old == null ? Proximity.ANY_SLOP : old.slop();
            boolean wasInOrder = old != null && old.order() != Proximity.Order.ANY;
            applied = new Criterion.And(
                    operands,
                    Proximity.of(
                            Objects.requireNonNullElse(slop, oldSlop),
                            Objects.requireNonNullElse(isInOrder, wasInOrder)));
        }
        return weight == null ? applied : new Criterion.Weighted(applied, weight);
    }

    @Nullable
    String distanceName() {
        return distanceName;
    }

    double epsilon(VectorOptions defaults) {
        return epsilon == null ? defaults.epsilon() : epsilon;
    }

    int efRuntime(VectorOptions defaults) {
        return efRuntime == null ? defaults.efRuntime() : efRuntime;
    }

    private double numberWithin(String name, double min, double max) {
        double number = text.number();
        if (number < min || number > max) {
            throw invalid(name);
        }
        return number;
    }

    private boolean truth(String name) {
        return switch (text.nameOrParameter().toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid(name);
        };
    }

    private static SearchException invalid(String name) {
        return new SearchException("Invalid value for `" + name + "`");
    }
}
