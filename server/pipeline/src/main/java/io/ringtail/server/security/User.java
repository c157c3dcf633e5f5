package io.ringtail.server.security;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.session.Topic;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The passwords and permissions of a user at one time. Made by {@link UserRules}. Immutable.
 *
 * @param hashes SHA-256 of each password, in hexadecimal digits
 * @param selectors the first one has the rules outside of parentheses
 * @param permissions the selectors as rules
 * @param limits are not among the permissions, because they concern only the node of the client
 */
public record User(
        List<String> flags, List<String> hashes, List<Selector> selectors, String permissions, UserLimits limits) {
    /** What the connections of a deleted user may do until they are closed. */
    static final User NOBODY =
            new User(List.of("off"), List.of(), List.of(new Selector(false)), "-@all", UserLimits.NONE);

    static String hash(byte[] password) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isEnabled() {
        return flags.contains("on");
    }

    public boolean needsPassword() {
        return !flags.contains("nopass");
    }

    /** In a time that does not tell how much of the hash was right. */
    boolean hasPassword(String hash) {
        return hashes.stream().anyMatch(known -> MessageDigest.isEqual(Topic.bytes(known), Topic.bytes(hash)));
    }

    boolean isRestricted() {
        return !selectors.getFirst().allowsAll();
    }

    boolean restrictsDatabases() {
        return selectors.stream().anyMatch(each -> !each.databasesText().isEmpty());
    }

    /** Null if the user may run the request in a database. The request has as many arguments as the command takes. */
    public @Nullable Denial check(Command command, Request request, int database) {
        Denial closest = null;
        for (int i = 0; i < selectors.size(); i++) {
            Denial denial = selectors.get(i).check(command, request, database);
            if (denial == null) {
                return null;
            }
            closest = denial.isCloserThan(closest) ? denial : closest;
        }
        return closest;
    }

    /** Whether one selector allows the request, and all keys under the prefixes. */
    boolean mayUse(Command command, Request request, int database, List<byte[]> prefixes, boolean writes) {
        return selectors.stream().anyMatch(each -> each.check(command, request, database) == null
                && prefixes.stream().allMatch(prefix -> each.allowsPrefix(prefix, writes)));
    }

    boolean mayListen(Topic topic) {
        byte[] name = Topic.bytes(topic.name());
        return selectors.stream().anyMatch(each -> each.allowsChannel(name, topic.kind() == Topic.Kind.PATTERN));
    }

    /** Rules that make the same user. */
    public String text() {
        return String.join(" ", flags) + hashes.stream().map(hash -> " #" + hash).collect(Collectors.joining())
                + " " + permissions + limits.text();
    }
}
