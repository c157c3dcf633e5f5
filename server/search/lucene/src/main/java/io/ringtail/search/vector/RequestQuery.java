package io.ringtail.search.vector;

import java.io.IOException;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConstantScoreWeight;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Weight;

/**
 * A Lucene query that serves one request. It is equal only to itself, and Lucene neither rewrites nor counts what is
 * inside of it. Confined to the thread that runs the request.
 */
public abstract class RequestQuery extends Query {
    /**
     * Hides a query that needs no rewriting. Lucene's bound on the clauses of a query is static, and too low for the
     * words of a long question in several fields. {@code QueryTranslator} has a bound of its own.
     */
    public static Query opaque(Query query) {
        return new RequestQuery() {
            @Override
            public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost) throws IOException {
                return query.createWeight(searcher, mode, boost);
            }
        };
    }

    /** Lucene does not cache the matches of a query that is never asked again. */
    protected abstract class UncachedWeight extends ConstantScoreWeight {
        protected UncachedWeight(float score) {
            super(RequestQuery.this, score);
        }

        @Override
        public final boolean isCacheable(LeafReaderContext segment) {
            return false;
        }
    }

    @Override
    public final void visit(QueryVisitor visitor) {
        visitor.visitLeaf(this);
    }

    @Override
    public final String toString(String field) {
        return getClass().getName();
    }

    @Override
    public final boolean equals(Object other) {
        return this == other;
    }

    @Override
    public final int hashCode() {
        return System.identityHashCode(this);
    }
}
