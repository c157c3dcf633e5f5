package io.ringtail.search.aggregate;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.ExpressionParser;
import io.ringtail.search.query.QueryOptions;
import io.ringtail.search.query.QueryParser;
import io.ringtail.search.schema.IndexDefinition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the words of FT.AGGREGATE. The clauses are planned last: that needs the query, and the query needs options
 * that may be the last words. Confined to the thread that parses.
 */
public final class AggregateRequest {

    /** Each field of a LOAD and each reducer counts as a clause. */
    static final int CLAUSES_MAX = 2048;

    /** Of the words in one GROUPBY, SORTBY or REDUCE. */
    static final int ARGUMENTS_MAX = 128;

    private final List<Consumer<AggregatePlanner>> clauses = new ArrayList<>();
    private int clauseCount;
    private long expressionBytes;
    private boolean addsScores;
    private @Nullable CursorOptions cursor;

    private AggregateRequest() {}

    /** Throws a SearchException if the words are malformed, or a property, a reducer or an expression is wrong. */
    public static AggregatePlan plan(IndexDefinition definition, List<byte[]> all) {
        AggregateRequest request = new AggregateRequest();
        QueryOptions options = new QueryOptions(definition);
        ClauseWords words = new ClauseWords(all);
        byte[] query = words.bytes("FT.AGGREGATE");
        while (words.hasNext()) {
            request.readClause(words, options);
        }
        AggregatePlanner planner = new AggregatePlanner(QueryParser.parse(query, options), request.addsScores);
        request.clauses.forEach(clause -> clause.accept(planner));
        return planner.finish(request.cursor);
    }

    private void readClause(ClauseWords words, QueryOptions options) {
        if (words.takes("LOAD")) {
            readLoad(words);
        } else if (words.takes("APPLY")) {
            byte[] expression = expression(words, "APPLY");
            String alias = words.takes("AS") ? words.name("AS") : new String(expression, StandardCharsets.UTF_8);
            add(planner -> planner.addStep(expression, alias));
        } else if (words.takes("FILTER")) {
            byte[] expression = expression(words, "FILTER");
            add(planner -> planner.addStep(expression, null));
        } else if (words.takes("GROUPBY")) {
            readGroupBy(words);
        } else if (words.takes("SORTBY")) {
            readSortBy(words);
        } else if (words.takes("LIMIT")) {
            TopRows.Window limit = new TopRows.Window(List.of(), words.count("LIMIT"), words.count("LIMIT"));
            add(planner -> planner.addLimit(limit));
        } else if (words.takes("ADDSCORES")) {
            addsScores = true;
        } else if (words.takes("WITHCURSOR")) {
            cursor = readCursor(words);
        } else {
            options.read(words);
        }
    }

    private void readLoad(ClauseWords words) {
        if (words.takes("*")) {
            add(planner -> planner.names.loadAll());
            return;
        }
        ClauseWords fields = words.counted("LOAD", Integer.MAX_VALUE);
        while (fields.hasNext()) {
            String field = ClauseWords.withoutAt(fields.name("LOAD"));
            String alias = fields.takes("AS") ? fields.name("LOAD") : field;
            add(planner -> planner.names.load(field, alias));
        }
    }

    private void readGroupBy(ClauseWords words) {
        List<String> properties = words.counted("GROUPBY", ARGUMENTS_MAX).properties("GROUPBY");
        List<AggregatePlanner.Reduce> reducers = new ArrayList<>();
        while (words.takes("REDUCE")) {
            countClause();
            String function = words.name("REDUCE");
            List<String> arguments = words.counted(function, ARGUMENTS_MAX).properties(function);
            String alias = words.takes("AS")
                    ? words.name("AS")
                    : ("__generated_alias" + function + String.join(",", arguments)).toLowerCase(Locale.ROOT);
            reducers.add(new AggregatePlanner.Reduce(function, arguments, alias));
        }
        add(planner -> planner.addGroups(properties, reducers));
    }

    private void readSortBy(ClauseWords words) {
        ClauseWords arguments = words.counted("SORTBY", ARGUMENTS_MAX);
        List<AggregatePlanner.SortProperty> properties = new ArrayList<>();
        while (arguments.hasNext()) {
            String name = arguments.name("SORTBY");
            if (!name.startsWith("@")) {
                throw new SearchException("MISSING ASC or DESC after sort field (" + name + ")");
            }
            boolean isDescending = !arguments.takes("ASC") && arguments.takes("DESC");
            properties.add(new AggregatePlanner.SortProperty(name.substring(1), isDescending));
        }
        int max = words.takes("MAX") ? words.count("MAX") : 0;
        add(planner -> planner.addSort(properties, max));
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

    private void add(Consumer<AggregatePlanner> clause) {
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
