package io.ringtail.simulation;

import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.check.Linearizability;
import io.ringtail.simulation.check.Span;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What became of one command of a strict run. Immutable.
 *
 * @param text the elements of the reply, with blanks between them
 */
record Result(Status status, String text, Span span) {
    static final String NIL = "nil";

    /** Stands for every text of this error. */
    static final String WRONGTYPE = "WRONGTYPE";

    /** Stands for the error of a script that {@link Requests#failingHalfway} has made. */
    static final String HALFWAY = Linearizability.HALFWAY;

    /** Stands for the error of a command that {@link Requests#doomed} has made. */
    static final String TOO_LONG = "TOO_LONG";

    static final String NO_SUCH_KEY = "ERR no such key";

    /** Stands for the errors of all commands that name an unknown index. */
    static final String NO_SUCH_INDEX = "NO_SUCH_INDEX";

    /** Stands for the errors of an index, a field or a feed that is defined twice. */
    static final String DEFINED = "DEFINED";

    /** Stands for the error of a write beyond a quota. */
    static final String OVER_QUOTA = "OVER_QUOTA";

    enum Status {
        /** It got a reply that one Redis could give, which may be an error. */
        ANSWERED,
        /** The cluster has refused it, and nothing has changed. */
        REFUSED,
        /** It may take effect at any later time, or never. */
        UNKNOWN
    }

    boolean isAnswered() {
        return status == Status.ANSWERED;
    }

    List<String> words() {
        return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }

    static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> new String(bulk.bytes(), StandardCharsets.UTF_8);
            case Reply.Int number -> Long.toString(number.value());
            case Reply.SimpleString simple -> simple.text();
            case Reply.Failure failure -> shortened(failure.text());
            case Reply.Array array ->
                array.elements().stream().map(Result::text).collect(Collectors.joining(" "));
            default -> NIL;
        };
    }

    /** Shortens the errors that workloads provoke. */
    private static String shortened(String error) {
        if (error.startsWith(WRONGTYPE)) {
            return WRONGTYPE;
        }
        if (error.startsWith("OOM the keyspace")) {
            return OVER_QUOTA;
        }
        if (error.endsWith(": no such index") || error.equalsIgnoreCase("Unknown index name")) {
            return NO_SUCH_INDEX;
        }
        if (error.equals("Index already exists")
                || error.endsWith(" exists already")
                || error.startsWith("Duplicate field")) {
            return DEFINED;
        }
        return error.contains(HALFWAY) ? HALFWAY : error.contains(" is too long: ") ? TOO_LONG : error;
    }
}
