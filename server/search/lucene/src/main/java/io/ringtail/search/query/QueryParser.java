package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.SchemaField;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a query by recursive descent. Confined to the thread that parses.
 *
 * <pre>
 * query      = expression [ "=>" "[" "KNN" ... "]" ]
 * expression = sequence { "|" sequence }                  dialect 2 and later
 * sequence   = operand { operand }
 * expression = choice { choice }                          dialect 1
 * choice     = operand { "|" operand }
 * operand    = ( "-" | "~" ) operand | atom [ "=>" "{" attributes "}" ]
 * atom       = "(" expression ")" | "*" | "@" field ... | "ismissing(" "@" field ")" | words
 * </pre>
 *
 * <p>In dialect 1 a run of plain words is one atom. That is why a field or a minus covers all of those words there, and
 * only the first one in later dialects. A stop word parses to null, and so does a clause of nothing but stop words.
 */
public final class QueryParser {
    /** Builders of queries add a pair of parentheses for each condition, so the bound is generous. */
    static final int DEPTH_MAX = 256;

    static final int OPERANDS_MAX = 16_384;

    private final QueryText text;
    private final QueryOptions options;
    private final WordParser words;
    private final FieldClauseParser clauses;
    private int depth;
    private int operandCount;

    private QueryParser(byte[] query, QueryOptions options) {
        this.options = options;
        text = new QueryText(query, options);
        words = new WordParser(text, options);
        clauses = new FieldClauseParser(text, options);
    }

    /** Throws a SearchException if the query is malformed. */
    public static ParsedQuery parse(byte[] query, QueryOptions options) {
        return new QueryParser(query, options).query();
    }

    private ParsedQuery query() {
        Criterion parsed = text.skipSeparators() == QueryText.END ? null : expression(options.textFields());
        ParsedQuery.Knn knn = !options.isFirstDialect() && text.takes("=>") ? clauses.knn() : null;
        if (text.skipSeparators() != QueryText.END) {
            throw text.syntaxError();
        }
        Criterion criterion = parsed == null ? Criterion.Constant.NOTHING : parsed;
        if (!options.filters().isEmpty()) {
            criterion = new Criterion.And(
                    Stream.concat(Stream.of(criterion), options.filters().stream())
                            .toList(),
                    null);
        }
        return new ParsedQuery(criterion, knn, clauses.distances(), options);
    }

    private @Nullable Criterion expression(List<SchemaField> fields) {
        if (options.isFirstDialect()) {
            return sequence(() -> choice(() -> operand(fields), () -> true), this::isAtOperand);
        }
        return choice(() -> sequence(() -> operand(fields), this::isAtOperand), () -> true);
    }

    private @Nullable Criterion sequence(Supplier<@Nullable Criterion> part, BooleanSupplier goesOn) {
        List<Criterion> parts = new ArrayList<>();
        do {
            Optional.ofNullable(part.get()).ifPresent(parts::add);
            text.skipSeparators();
        } while (goesOn.getAsBoolean());
        return parts.size() > 1 ? new Criterion.And(parts, options.proximity()) : onlyOrNull(parts);
    }

    /** @param goesOn is asked behind each bar. If it says no, the bar is left to the caller */
    private @Nullable Criterion choice(Supplier<@Nullable Criterion> part, BooleanSupplier goesOn) {
        List<Criterion> parts = new ArrayList<>();
        do {
            Optional.ofNullable(part.get()).ifPresent(parts::add);
        } while (takesBar(goesOn));
        return parts.size() > 1 ? new Criterion.Or(parts) : onlyOrNull(parts);
    }

    private boolean takesBar(BooleanSupplier goesOn) {
        if (text.skipSeparators() != '|') {
            return false;
        }
        int bar = text.offset();
        text.seek(bar + 1);
        text.skipSeparators();
        if (goesOn.getAsBoolean()) {
            return true;
        }
        text.seek(bar);
        return false;
    }

    private boolean isAtOperand() {
        int next = text.peek();
        return next != QueryText.END && next != ')' && next != '|' && !text.isAt("=>");
    }

    private @Nullable Criterion operand(List<SchemaField> fields) {
        if (++depth > DEPTH_MAX) {
            throw new SearchException("A query may be nested at most " + DEPTH_MAX + " deep");
        }
        text.skipSeparators();
        Criterion operand;
        if (text.endOfNumber() == text.offset() && text.takesAtOnce('-')) {
            Criterion negated = operand(fields);
            operand = negated == null ? null : new Criterion.Not(negated);
        } else if (text.takesAtOnce('~')) {
            Criterion preferred = operand(fields);
            operand = preferred == null ? null : new Criterion.Preferred(preferred);
        } else {
            operand = atom(fields);
            ClauseAttributes attributes = new ClauseAttributes(text, ClauseAttributes.OF_PLAIN);
            operand = attributes.readList() && operand != null ? attributes.applyTo(operand) : operand;
        }
        depth--;
        return operand;
    }

    private @Nullable Criterion atom(List<SchemaField> fields) {
        if (text.takesAtOnce('(')) {
            Criterion inner = expression(fields);
            text.expect(")");
            return inner;
        }
        if (text.peek() == '@') {
            countOperands(1);
            return fieldClause();
        }
        if (takesLoneStar()) {
            countOperands(1);
            return Criterion.Constant.EVERYTHING;
        }
        if (!options.isFirstDialect() && text.takes("ISMISSING(")) {
            countOperands(1);
            return clauses.missing();
        }
        return options.isFirstDialect() && words.isAtPlainWord()
                ? sequence(() -> words(fields), words::isAtPlainWord)
                : words(fields);
    }

    private @Nullable Criterion words(List<SchemaField> fields) {
        Criterion parsed = words.parse(fields);
        countOperands(parsed == null ? 1 : parsed.leaves(true).size());
        return parsed;
    }

    private boolean takesLoneStar() {
        int start = text.offset();
        if (!text.takesAtOnce('*') || text.isAtWord() || text.peek() == '$') {
            text.seek(start);
            return false;
        }
        if (options.isFirstDialect() && depth > 1) {
            throw text.syntaxErrorAt(start);
        }
        return true;
    }

    private @Nullable Criterion fieldClause() {
        FieldClauseParser.Reference first = clauses.reference();
        Criterion comparison = options.isFirstDialect() ? null : clauses.comparison(first);
        if (comparison != null) {
            return comparison;
        }
        List<FieldClauseParser.Reference> references = new ArrayList<>(List.of(first));
        while (text.takesAtOnce('|')) {
            countOperands(1);
            text.takesAtOnce('@');
            references.add(new FieldClauseParser.Reference(text.name(), first.offset()));
        }
        text.expect(":");
        if (references.size() == 1 && text.takes("{")) {
            return anyOf(TagParser.parse(text, clauses.resolve(first, "TAG")));
        }
        if (references.size() == 1 && text.takes("({")) {
            return tagLists(clauses.resolve(first, "TAG"));
        }
        if (references.size() == 1 && text.takes("[")) {
            return clauses.bracketed(first);
        }
        List<SchemaField> fields = textFields(references);
        return options.isFirstDialect() ? choice(() -> operand(fields), text::isAtWord) : operand(fields);
    }

    /** Takes the rest of {@code ({a}|{b})}, which is how LangChain.js asks for one of several tags. */
    private Criterion tagLists(@Nullable SchemaField field) {
        List<Criterion> lists = new ArrayList<>(List.of(anyOf(TagParser.parse(text, field))));
        while (text.takes("|")) {
            countOperands(1);
            text.expect("{");
            lists.add(anyOf(TagParser.parse(text, field)));
        }
        text.expect(")");
        return new Criterion.Or(lists);
    }

    private Criterion anyOf(List<Criterion> alternatives) {
        countOperands(Math.max(0, alternatives.size() - 1));
        return alternatives.size() == 1 ? alternatives.getFirst() : new Criterion.Or(alternatives);
    }

    /** INFIELDS also limits the words that have a field of their own. */
    private List<SchemaField> textFields(List<FieldClauseParser.Reference> references) {
        Set<SchemaField> fields = new LinkedHashSet<>();
        for (FieldClauseParser.Reference reference : references) {
            SchemaField field = clauses.resolve(reference, "TEXT");
            if (field != null && options.textFields().contains(field)) {
                fields.add(field);
            }
        }
        return List.copyOf(fields);
    }

    private void countOperands(int count) {
        operandCount += count;
        if (operandCount > OPERANDS_MAX) {
            throw new SearchException("A query may have at most " + OPERANDS_MAX + " words and conditions");
        }
    }

    private static @Nullable Criterion onlyOrNull(List<Criterion> parts) {
        return parts.isEmpty() ? null : parts.getFirst();
    }
}
