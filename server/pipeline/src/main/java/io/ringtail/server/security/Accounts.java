package io.ringtail.server.security;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users that connections have. Safe for concurrent use; only {@link Users} changes them, under its monitor. */
public final class Accounts {
    private final Map<String, Account> byName = new ConcurrentSkipListMap<>();
    private final Account defaultAccount;
    private final Sessions sessions;

    Accounts(Sessions sessions, CommandTable table) {
        this.sessions = sessions;
        defaultAccount = new Account(Principal.DEFAULT_NAME, UserRules.parse(table, UserRules.EVERYTHING));
        byName.put(Principal.DEFAULT_NAME, defaultAccount);
    }

    /** The user of a new connection. */
    public Account defaultAccount() {
        return defaultAccount;
    }

    /** Whether a new connection is served without {@code AUTH}. */
    public boolean isOpen() {
        User user = defaultAccount.user();
        return user.isEnabled() && !user.needsPassword();
    }

    public @Nullable Account find(String name) {
        return byName.get(name);
    }

    /** A copy, sorted by name. */
    public List<Account> all() {
        return List.copyOf(byName.values());
    }

    /** The users that have a limit, sorted by name. */
    public List<Account.Use> limited() {
        return byName.values().stream()
                .filter(account -> account.user().limits().isAnySet())
                .map(account -> account.use(System.nanoTime()))
                .toList();
    }

    /** @param isLate whether this node may have let clients in after the other nodes had made the change */
    void put(String name, User user, boolean isLate) {
        Account account = byName.putIfAbsent(name, new Account(name, user));
        if (account == null) {
            return;
        }
        User before = account.user();
        account.user(user);
        boolean keepsPasswords =
                !user.needsPassword() || (before.needsPassword() && user.hashes().containsAll(before.hashes()));
        boolean locksOut = isLate && !(user.isEnabled() && keepsPasswords);
        sessionsOf(account).forEach(session -> session.connection().killIf(() -> locksOut
                || (session.isSubscribed() && !session.subscriptions().all().stream().allMatch(user::mayListen))));
    }

    void remove(String name, @Nullable Session caller) {
        Account account = byName.remove(name);
        if (account != null) {
            account.user(User.NOBODY);
            disconnect(account, caller);
        }
    }

    void disconnect(Account account, @Nullable Session caller) {
        sessionsOf(account).forEach(session -> disconnect(session, caller));
    }

    /** A client that ends itself still gets its reply. */
    public static void disconnect(Session session, @Nullable Session caller) {
        if (session == caller) {
            session.closeAfterReplies();
        } else {
            session.connection().kill();
        }
    }

    private Stream<Session> sessionsOf(Account account) {
        return sessions.all().stream().filter(session -> account.equals(session.principal()));
    }
}
