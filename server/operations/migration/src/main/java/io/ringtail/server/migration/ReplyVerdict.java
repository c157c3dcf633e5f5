package io.ringtail.server.migration;

import io.ringtail.protocol.client.Reply;

/** What a reply of Ringtail says has become of a request: {@code docs/limits.md}, under Errors. Pure. */
enum ReplyVerdict {
    DONE,

    /** Nothing was changed, and the same request on the same data will fail again. */
    REJECTED,

    /** Nothing was changed, and the request may succeed later. */
    POSTPONED,

    /** The request may have taken effect, and may succeed later. */
    UNKNOWN,

    /** No later request will fare better, as when the user lacks a permission. */
    FATAL;

    /** A client has only the text. Where the text does not say that nothing was changed, the outcome is unknown. */
    static ReplyVerdict of(Reply reply) {
        if (!(reply instanceof Reply.Failure failure)) {
            return DONE;
        }
        String text = failure.text();
        return switch (failure.prefix()) {
            case "ERR" -> text.startsWith("ERR too many commands wait") ? POSTPONED : REJECTED;
            case "CLUSTERDOWN", "OOM", "BUSY", "LOADING", "TRYAGAIN" -> POSTPONED;
            case "NOREPLICAS" ->
                text.endsWith("nothing was written") || text.contains(" are needed to ") ? POSTPONED : UNKNOWN;
            case "TIMEOUT", "MISCONF" -> UNKNOWN;
            case "NOAUTH", "NOPERM", "WRONGPASS", "DENIED", "NOSCRIPT", "EXECABORT", "IOERR" -> FATAL;
            case "MOVED", "ASK", "CROSSSLOT", "READONLY", "MASTERDOWN", "NOTREADY" -> FATAL;
            // Errors about the data have all sorts of prefixes, such as "CMS:", and a script chooses its own.
            default -> REJECTED;
        };
    }

    boolean mayPass() {
        return this == POSTPONED || this == UNKNOWN;
    }

    boolean changedNothing() {
        return this == POSTPONED || this == REJECTED;
    }
}
