package io.ringtail.server.web;

import io.ringtail.protocol.Request;
import io.ringtail.server.security.Account;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import org.jspecify.annotations.Nullable;

/**
 * The user of one HTTP request, as {@link Access} has found it. Immutable.
 *
 * @param peer the client's address
 * @param line describes the client for {@code ACL LOG}
 */
record Visitor(Account account, String peer, String line) {
    /** As after {@code CLIENT NO-TOUCH ON}: a look is no reason to keep a key in a cache. */
    Caller caller(int database) {
        return new Caller(peer, "http", account, database, 2, true, () -> line);
    }

    /** The error for a command that the user may not run, which is logged; null if the command is allowed. */
    @Nullable
    String refusal(Security security, int database, Request command) {
        return security.refusal(account, database, command, line);
    }
}
