package io.ringtail.search.aggregate;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.ExpressionParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The parsed words of FT.AGGREGATE behind the query. Their properties are not resolved yet: that needs the query, and
 * the query needs options that may be the last words. Nothing changes after {@link #parse}.
 */
public final class AggregateRequest {
    /** Reads the options that FT.AGGREGATE shares with FT.SEARCH. */
    @FunctionalInterface
    public interface SharedOptions {
        /** Returns how many words the option at an index has, with its keyword, or 0 if there is no such option. */
        int read(List<byte[]> words, int index);
    }

    /** Each field of a LOAD and each reducer counts as a clause. */
    static final int CLAUSES_MAX = 2048;

    /** Of the words in one GROUPBY, SORTBY or REDUCE. */
    static final int ARGUMENTS_MAX = 128;

    private final List<AggregateClause> clauses = new ArrayList<>();
    private int clauseCount;
    private long expressionBytes;
    private boolean addsScores;
    private @Nullable CursorOptions cursor;

    private AggregateRequest() {}

    /** Throws a SearchException if the words are malformed. */
    public static AggregateRequest parse(List<byte[]> words, SharedOptions shared) {
        AggregateRequest request = new AggregateRequest();
        ClauseWords rest = new ClauseWords(words);
        while (rest.hasNext()) {
            if (request.readClause(rest)) {
                continue;
            }
            int count = shared.read(words, rest.index());
            if (count == 0) {
                throw new SearchException("Unknown argument `" + rest.name("FT.AGGREGATE") + "` at position "
                        + rest.index() + " for <main>");
            }
            rest.skip(count);
        }
        return request;
    }

    /** Throws a SearchException if a property, a reducer or an expression is wrong. */
    public AggregatePlan plan(AggregateSource source) {
        return new AggregatePlanner(source, addsScores).plan(clauses, cursor);
    }

    private boolean readClause(ClauseWords words) {
        if (words.takes("LOAD")) {
            readLoad(words);
        } else if (words.takes("APPLY")) {
            byte[] expression = expression(words, "APPLY");
            add(new AggregateClause.Apply(
                    expression, words.takes("AS") ? words.name("AS") : new String(expression, StandardCharsets.UTF_8)));
        } else if (words.takes("FILTER")) {
            add(new AggregateClause.Filter(expression(words, "FILTER")));
        } else if (words.takes("GROUPBY")) {
            readGroupBy(words);
        } else if (words.takes("SORTBY")) {
            readSortBy(words);
        } else if (words.takes("LIMIT")) {
            add(new AggregateClause.Limit(words.count("LIMIT"), words.count("LIMIT")));
        } else if (words.takes("ADDSCORES")) {
            addsScores = true;
        } else if (words.takes("WITHCURSOR")) {
            cursor = readCursor(words);
        } else {
            // The count is always exact, so these two change nothing.
            return words.takes("WITHCOUNT") || words.takes("WITHOUTCOUNT");
        }
        return true;
    }

    private void readLoad(ClauseWords words) {
        if (words.takes("*")) {
            add(new AggregateClause.LoadAll());
            return;
        }
        ClauseWords fields = words.counted("LOAD", Integer.MAX_VALUE);
        while (fields.hasNext()) {
            String field = ClauseWords.withoutAt(fields.name("LOAD"));
            add(new AggregateClause.Load(field, fields.takes("AS") ? fields.name("LOAD") : field));
        }
    }

    private void readGroupBy(ClauseWords words) {
        List<String> properties = words.counted("GROUPBY", ARGUMENTS_MAX).properties("GROUPBY");
        List<AggregateClause.Reduce> reducers = new ArrayList<>();
        while (words.takes("REDUCE")) {
            countClause();
            String function = words.name("REDUCE");
            List<String> arguments = words.counted(function, ARGUMENTS_MAX).properties(function);
            String alias = words.takes("AS")
                    ? words.name("AS")
                    : ("__generated_alias" + function + String.join(",", arguments)).toLowerCase(Locale.ROOT);
            reducers.add(new AggregateClause.Reduce(function, arguments, alias));
        }
        add(new AggregateClause.GroupBy(properties, reducers));
    }

    private void readSortBy(ClauseWords words) {
        ClauseWords arguments = words.counted("SORTBY", ARGUMENTS_MAX);
        List<AggregateClause.SortProperty> properties = new ArrayList<>();
        while (arguments.hasNext()) {
            String name = arguments.name("SORTBY");
            if (!name.startsWith("@")) {
                throw new SearchException("MISSING ASC or DESC after sort field (" + name + ")");
            }
            boolean isDescending = !arguments.takes("ASC") && arguments.takes("DESC");
            properties.add(new AggregateClause.SortProperty(name.substring(1), isDescending));
        }
        add(new AggregateClause.SortBy(properties, words.takes("MAX") ? words.count("MAX") : 0));
    }

    private static CursorOptions readCursor(ClauseWords words) {
        int count = CursorOptions.DEFAULT.count();
        long idleMillis = CursorOptions.DEFAULT.idleMillisMax();
        while (true) {
            if (words.takes("COUNT")) {
                int asked = words.count("COUNT");
                count = asked == 0 ? count : asked;
            } else if (words.takes("MAXIDLE")) {
                int asked = words.count("MAXIDLE");
                idleMillis = asked == 0 ? idleMillis : Math.min(asked, CursorOptions.DEFAULT.idleMillisMax());
            } else {
                return new CursorOptions(count, idleMillis);
            }
        }
    }

    private byte[] expression(ClauseWords words, String clause) {
        byte[] expression = words.bytes(clause);
        expressionBytes += expression.length;
        if (expressionBytes > ExpressionParser.TEXT_BYTES_MAX) {
            throw new SearchException(
                    "The expressions of an aggregation may have at most " + ExpressionParser.TEXT_BYTES_MAX + " bytes");
        }
        return expression;
    }

    private void add(AggregateClause clause) {
        countClause();
        clauses.add(clause);
    }

    private void countClause() {
        if (++clauseCount > CLAUSES_MAX) {
            throw new SearchException(
                    "An aggregation may have at most " + CLAUSES_MAX + " steps, loaded fields and reducers");
        }
    }
}
