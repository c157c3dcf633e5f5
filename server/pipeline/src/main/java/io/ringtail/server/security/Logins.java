package io.ringtail.server.security;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.session.Session;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives connections their users, within each user's {@code maxclients}. Users without a limit are counted too, so that
 * a new limit knows the connections that are open. Safe for concurrent use; one thread at a time calls it for a
 * session.
 */
public final class Logins {
    private static final String TOO_MANY = "ERR max number of clients reached for this user (maxclients)";

    private final Accounts accounts;
    private final Map<Session, Account> counted = new ConcurrentHashMap<>();
    /** These need no password, but the default user was full. They stay open, so that they can log in as another. */
    private final Set<Session> turnedAway = ConcurrentHashMap.newKeySet();

    Logins(Accounts accounts) {
        this.accounts = accounts;
    }

    /**
     * Makes a connection that is new or was reset one of the default user.
     *
     * @param isOpen whether that user needs no password
     */
    public void begin(Session session, boolean isOpen) {
        if (isOpen && tryLogIn(session, accounts.defaultAccount())) {
            return;
        }
        end(session);
        session.principal(accounts.defaultAccount());
        session.authenticated(false);
        if (isOpen) {
            turnedAway.add(session);
        }
    }

    /** @throws CommandException if the user is full; the connection then stays as it was */
    public void logIn(Session session, Account account) {
        if (!tryLogIn(session, account)) {
            account.refusedLogins.increment();
            throw new CommandException(TOO_MANY);
        }
    }

    /**
     * The error for a command of a connection that is not logged in. Returns null if the connection was turned away,
     * and has now been given a place.
     */
    public @Nullable String refusal(Session session, String lacksPassword) {
        if (!turnedAway.contains(session) || !accounts.isOpen()) {
            return lacksPassword;
        }
        if (tryLogIn(session, accounts.defaultAccount())) {
            return null;
        }
        accounts.defaultAccount().refusedLogins.increment();
        return TOO_MANY;
    }

    private boolean tryLogIn(Session session, Account account) {
        if (counted.get(session) != account) {
            if (!account.tryEnter()) {
                return false;
            }
            end(session);
            counted.put(session, account);
        }
        session.principal(account);
        session.authenticated(true);
        return true;
    }

    /** Gives back the connection's place, if it has one. */
    public void end(Session session) {
        turnedAway.remove(session);
        Account account = counted.remove(session);
        if (account != null) {
            account.leave();
        }
    }
}
