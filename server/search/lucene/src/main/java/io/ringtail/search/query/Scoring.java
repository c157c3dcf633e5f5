package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;

/** What SCORER names. Each but the last is multiplied by the score of the document. */
public enum Scoring {
    BM25,
    /** BM25, squeezed below 1 by tanh(score / 4). */
    BM25_TANH,
    /** BM25, divided by the highest score of all matches. */
    BM25_NORM,
    /** The frequency of each word times its rarity. */
    TFIDF,
    /** The same, divided by the length of the field. */
    TFIDF_DOCNORM,
    /** The frequencies of the words. Of alternatives, only the best counts. */
    DISMAX,
    /** The score of the document alone. */
    DOCSCORE,
    /** 1 / (1 + the bits in which the payloads of key and query differ), or 0 if their sizes differ. */
    HAMMING;

    static Scoring parse(String name) {
        return switch (name) {
            case "BM25", "BM25STD" -> BM25;
            case "BM25STD.TANH" -> BM25_TANH;
            case "TFIDF" -> TFIDF;
            case "TFIDF.DOCNORM" -> TFIDF_DOCNORM;
            case "DISMAX" -> DISMAX;
            case "DOCSCORE" -> DOCSCORE;
            case "BM25STD.NORM" -> BM25_NORM;
            case "HAMMING" -> HAMMING;
            default -> throw new SearchException("No such scorer " + name);
        };
    }
}
