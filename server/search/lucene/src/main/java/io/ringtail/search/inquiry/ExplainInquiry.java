package io.ringtail.search.inquiry;

import io.ringtail.protocol.DoubleText;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.match.Scope;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.Proximity;
import io.ringtail.search.query.TermPattern;
import io.ringtail.search.schema.Coordinates;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.WordStemmer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * FT.EXPLAIN and FT.EXPLAINCLI: a parsed query as an indented tree. It needs no answer of any node. Immutable.
 *
 * @param isInLines whether the reply is an array of lines, and not one string
 */
record ExplainInquiry(ParsedQuery query, boolean isInLines) implements Inquiry {
    private static final String INDENT = "  ";
    private static final int LINE_BYTES = 64;

    @Override
    public byte[] answer(IndexSnapshot snapshot, Scope scope) {
        return new byte[0];
    }

    @Override
    public SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance) {
        List<String> lines = new ArrayList<>();
        Consumer<String> out = line -> {
            allowance.take(LINE_BYTES + 4L * line.length());
            lines.add(line);
        };
        if (query.knn() instanceof ParsedQuery.Knn(ParsedQuery.Distance distance, int count, int _)) {
            out.accept("VECTOR {");
            describe(query.criterion(), INDENT, out);
            out.accept("} => {K=" + count + " nearest vectors in @"
                    + distance.field().name() + ", yields distance as `" + distance.name() + "`}");
        } else {
            describe(query.criterion(), "", out);
        }
        lines.add("");
        return (SearchResult.Whole) reply -> {
            if (isInLines) {
                reply.arrayHeader(lines.size());
                lines.forEach(reply::bulk);
            } else {
                reply.bulk(String.join("\n", lines));
            }
        };
    }

    private void describe(Criterion criterion, String indent, Consumer<String> out) {
        List<String> terms = termsOf(criterion);
        boolean isBlock = !terms.isEmpty() || !criterion.operands().isEmpty();
        out.accept(indent + title(criterion) + (isBlock ? " {" : ""));
        terms.forEach(term -> out.accept(indent + INDENT + term));
        for (Criterion operand : criterion.operands()) {
            describe(operand, indent + INDENT, out);
        }
        if (isBlock) {
            out.accept(indent + "}");
        }
    }

    private static List<String> termsOf(Criterion criterion) {
        if (criterion instanceof Criterion.Word word && word.language() instanceof Language language) {
            return List.of(text(word.word()), "+" + text(new WordStemmer(language).stem(word.word())) + "(expanded)");
        }
        return criterion instanceof Criterion.Tags tags
                ? tags.tags().stream().map(ExplainInquiry::text).toList()
                : List.of();
    }

    private String title(Criterion criterion) {
        return switch (criterion) {
            case Criterion.Constant constant -> constant == Criterion.Constant.EVERYTHING ? "<WILDCARD>" : "<empty>";
            case Criterion.Word word -> names(word.fields()) + (word.language() == null ? text(word.word()) : "UNION");
            case Criterion.Expansion expansion -> names(expansion.fields()) + title(expansion.pattern());
            case Criterion.Tags tags -> "TAG:@" + tags.field().name();
            case Criterion.Range(SchemaField field, double min, double max) ->
                "NUMERIC {" + DoubleText.of(min) + " <= @" + field.name() + " <= " + DoubleText.of(max) + "}";
            case Criterion.Circle(SchemaField field, Coordinates center, double meters) ->
                "GEO " + field.name() + ":{" + center.longitude() + "," + center.latitude() + " --> " + meters + " m}";
            case Criterion.VectorRange range ->
                "VECTOR {within " + range.radius() + " in @" + range.field().name() + "}";
            case Criterion.Missing missing -> "ISMISSING{" + missing.field().name() + "}";
            case Criterion.Keys keys -> "IDS {" + keys.keys().size() + " keys}";
            case Criterion.WrittenAfter _ -> "<written after FT.SYNUPDATE>";
            case Criterion.And and -> title(and.proximity());
            case Criterion.Or or -> or.operands().isEmpty() ? "<empty>" : "UNION";
            case Criterion.Not _ -> "NOT";
            case Criterion.Preferred _ -> "OPTIONAL";
            case Criterion.Weighted weighted -> "WEIGHT " + DoubleText.of(weighted.weight());
        };
    }

    private static String title(@Nullable Proximity near) {
        if (near == null || near.equals(Proximity.PHRASE)) {
            return near == null ? "INTERSECT" : "EXACT";
        }
        return "INTERSECT" + (near.slop() == Proximity.ANY_SLOP ? "" : " SLOP " + near.slop())
                + (near.order() == Proximity.Order.ANY ? "" : " INORDER");
    }

    private static String title(TermPattern pattern) {
        return switch (pattern) {
            case TermPattern.Fuzzy fuzzy -> "FUZZY{" + text(fuzzy.word()) + "}";
            case TermPattern.Glob glob -> "WILDCARD{" + text(glob.text()) + "}";
        };
    }

    private String names(List<SchemaField> fields) {
        return fields.equals(query.options().definition().textFields())
                ? ""
                : fields.stream().map(SchemaField::name).collect(Collectors.joining("|", "@", ":"));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
