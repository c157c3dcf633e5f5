package io.ringtail.server.security;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.session.Topic;
import io.ringtail.server.tls.Tls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Says whether other nodes have to prove something, and which passwords let a new node in if there is no cluster
 * secret. A node can do everything, so the password of a restricted user must not be enough. The first of these that
 * exists counts:
 *
 * <ol>
 *   <li>each password of a user who may run {@code ACL SETUSER}, and so could take all permissions anyway;
 *   <li>the names and passwords of all users together;
 *   <li>with {@code tls-cluster} nothing, because nodes have shown a certificate;
 *   <li>the private key of the certificate.
 * </ol>
 *
 * <p>Safe for concurrent use. {@link #review} is called after each change of users or of {@code tls-auth-clients}.
 */
public final class NodePasswords {
    private static final Request SET_USER = Request.of(Topic.bytes("acl"), Topic.bytes("setuser"), Topic.bytes("a"));

    private final Configuration configuration;
    private final CommandTable table;
    private final Accounts accounts;
    private final Tls tls;

    private volatile boolean isRequired;
    /** As the hexadecimal digits of SHA-256, which is all that a node has of most passwords. */
    private volatile List<String> hashes = List.of();

    private volatile Credential graced = new Credential(Credential.PASSWORD, 0, "");

    NodePasswords(Configuration configuration, CommandTable table, Accounts accounts, Tls tls) {
        this.configuration = configuration;
        this.table = table;
        this.accounts = accounts;
        this.tls = tls;
    }

    synchronized void review(Users users) {
        List<Account> all = accounts.all();
        Command setUser = table.require(SET_USER);
        List<String> found = all.stream()
                .sorted(Comparator.comparing(account -> account != accounts.defaultAccount()))
                .map(Account::user)
                .filter(user -> isAdministrator(user, setUser))
                .flatMap(user -> user.hashes().stream())
                .distinct()
                .toList();
        User ofDefault = accounts.defaultAccount().user();
        graced = isAdministrator(ofDefault, setUser) && users.hasRequiredPassword(ofDefault)
                ? users.credentials().get(Credential.PASSWORD)
                : new Credential(Credential.PASSWORD, 0, "");
        hashes = found.isEmpty() ? hashOfAll(all) : found;
        boolean asksForCertificates = configuration.isTlsOnly()
                && configuration.text(Settings.TLS_AUTH_CLIENTS).equals("yes");
        boolean servesEverybody = all.size() == 1 && accounts.isOpen() && !ofDefault.isRestricted();
        isRequired = !users.credentials().get(Credential.CLUSTER_SECRET).text().isEmpty()
                || !hashes.isEmpty()
                || ((asksForCertificates || !servesEverybody) && !Tls.isBetweenNodes(configuration));
    }

    private static boolean isAdministrator(User user, Command setUser) {
        return user.isEnabled() && user.check(setUser, SET_USER, 0) == null;
    }

    private static List<String> hashOfAll(List<Account> all) {
        if (all.stream().allMatch(account -> account.user().hashes().isEmpty())) {
            return List.of();
        }
        String lines = all.stream()
                .map(account -> account.name()
                        + account.user().hashes().stream()
                                .sorted()
                                .map(hash -> " " + hash)
                                .collect(Collectors.joining())
                        + "\n")
                .collect(Collectors.joining());
        return List.of(User.hash(Topic.bytes(lines)));
    }

    /** Whether other nodes have to prove something. */
    public boolean isRequired() {
        return isRequired;
    }

    /** The keys of the proofs that let a new node in; those of the default user come first. */
    public List<byte[]> valid() {
        List<String> valid = new ArrayList<>(hashes);
        Credential password = graced;
        if (password.acceptsPrevious(System.currentTimeMillis())) {
            valid.add(Math.min(1, valid.size()), User.hash(Topic.bytes(password.previous())));
        }
        byte[] privateKey = valid.isEmpty() && isRequired ? tls.encodedKey() : null;
        if (privateKey != null) {
            valid.add(User.hash(privateKey));
        }
        return valid.stream().map(Topic::bytes).toList();
    }
}
