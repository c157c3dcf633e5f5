package io.ringtail.search.error;

/** A request that is refused. The message is the whole error reply, with its prefix if it has one. */
public final class SearchException extends RuntimeException {
    public SearchException(String reply) {
        super(reply, null, false, false);
    }

    /** Refuses by name what Redis has and Ringtail lacks. */
    public static SearchException unsupported(String feature) {
        return new SearchException(feature + " is not supported");
    }
}
