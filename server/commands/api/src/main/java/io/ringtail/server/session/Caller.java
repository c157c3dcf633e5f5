package io.ringtail.server.session;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a job needs of its client, as of the job's arrival. A job that runs for another node, or beside its connection,
 * has a caller and no {@link Session}. Immutable.
 *
 * @param peer the client's address, for people
 * @param principal null for what the server runs by itself, and for what another node has checked
 * @param protocolVersion of the reply: 2 or 3
 * @param line describes the client for {@code ACL LOG}
 */
public record Caller(
        String peer,
        String name,
        @Nullable Principal principal,
        int database,
        int protocolVersion,
        boolean noTouch,
        Supplier<String> line) {

    /** A caller that is not connected to this node. */
    public static Caller elsewhere(String peer, @Nullable Principal principal, int database, int protocolVersion) {
        return new Caller(
                peer,
                "",
                principal,
                database,
                protocolVersion,
                false,
                () -> "id=0 addr=" + peer + " db=" + database + " user=" + userName(principal) + " resp="
                        + protocolVersion);
    }

    public Caller inDatabase(int selected) {
        return selected == database
                ? this
                : new Caller(peer, name, principal, selected, protocolVersion, noTouch, line);
    }

    public Caller withoutTouch() {
        return new Caller(peer, name, principal, database, protocolVersion, true, line);
    }

    public boolean isRestricted() {
        return principal != null && principal.isRestricted();
    }

    public String userName() {
        return userName(principal);
    }

    private static String userName(@Nullable Principal user) {
        return user == null ? Principal.DEFAULT_NAME : user.name();
    }
}
