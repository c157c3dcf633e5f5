package io.ringtail.server.security;

import io.ringtail.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Why a user may not run a request. The texts are those of Redis 7.0. Immutable.
 *
 * @param index of the argument that is refused
 * @param object the name of the command, or the beginning of that argument
 */
public record Denial(Reason reason, int index, String object) {
    static final int OBJECT_BYTES_MAX = 1024;

    /** In the order in which they are checked. */
    public enum Reason {
        COMMAND,
        DATABASE,
        KEY,
        CHANNEL,
        /** A pattern of {@code SORT} may name any key. */
        SORT_OPTION
    }

    static Denial of(Reason reason, Request request, int index) {
        int size = Math.min(request.size(index), OBJECT_BYTES_MAX);
        String object = new String(request.array(), request.offset(index), size, StandardCharsets.ISO_8859_1);
        return new Denial(reason, index, object);
    }

    /** Of several selectors, the one that came closest to allowing the request is reported. */
    boolean isCloserThan(@Nullable Denial other) {
        return other == null || (reason == other.reason ? index > other.index : reason.compareTo(other.reason) > 0);
    }

    String noun() {
        return reason == Reason.SORT_OPTION ? "key" : reason.name().toLowerCase(Locale.ROOT);
    }

    String error() {
        return switch (reason) {
            case COMMAND -> "NOPERM this user has no permissions to run the '" + object + "' command";
            case DATABASE -> "NOPERM No permissions to access database";
            case KEY, CHANNEL ->
                "NOPERM this user has no permissions to access one of the " + noun() + "s used as arguments";
            case SORT_OPTION -> "ERR " + explanation();
        };
    }

    String errorInScript() {
        String cannot = "ERR The user executing the script can't ";
        return switch (reason) {
            case COMMAND -> cannot + "run this command or subcommand";
            case DATABASE -> cannot + "access this database";
            case KEY -> cannot + "access at least one of the keys mentioned in the command arguments";
            case CHANNEL -> cannot + "publish to the channel mentioned in the command";
            case SORT_OPTION -> error();
        };
    }

    /** For {@code ACL DRYRUN}. */
    public String explanation() {
        return switch (reason) {
            case COMMAND -> "This user has no permissions to run the '" + object + "' command";
            case DATABASE -> index == 0
                    ? "This user has no permissions to access the database of the '" + object + "' command"
                    : "This user has no permissions to access database " + object;
            case KEY, CHANNEL -> "This user has no permissions to access the '" + object + "' " + noun();
            case SORT_OPTION ->
                object.toUpperCase(Locale.ROOT) + " option of SORT denied due to insufficient ACL permissions.";
        };
    }
}
