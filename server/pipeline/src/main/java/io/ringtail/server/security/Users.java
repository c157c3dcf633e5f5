package io.ringtail.server.security;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationFile;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes users and secrets. A change is checked whole, synced to the node's file, applied, and then told to the other
 * nodes. Guarded by itself, also while it waits for the disk: event loops call only {@link #credentials}.
 */
public final class Users {
    /** Of all users that commands have made, the names of deleted ones included. */
    static final int BYTES_MAX = 16 << 20;

    static final String DATABASES_NEED_UPGRADE = "ERR rules about databases need version " + ProtocolVersion.JOBS
            + " of the protocol between nodes, and a member is older: upgrade it first";

    private static final String LIMITS_NEED_UPGRADE = "ERR maxclients and maxrate need version "
            + ProtocolVersion.USER_LIMITS + " of the protocol between nodes, and a member is older: upgrade it first";
    private static final Logger LOG = LoggerFactory.getLogger(Users.class);

    private final Configuration configuration;
    private final CommandTable table;
    private final Accounts accounts;
    private final SmallFile file;
    private final ConfiguredUsers configured;
    private final Consumer<String> announce;
    private final NodePasswords nodePasswords;
    /** An older member could not read a newer rule, and would then learn of no user any more. */
    private final IntPredicate allSpeak;
    private volatile Credentials credentials = Credentials.NONE;

    Users(Configuration configuration, CommandTable table, Accounts accounts, SmallFile file,
            Consumer<String> announce, NodePasswords nodePasswords, IntPredicate allSpeak) {
        this.configuration = configuration;
        this.table = table;
        this.accounts = accounts;
        this.file = file;
        this.announce = announce;
        this.nodePasswords = nodePasswords;
        this.allSpeak = allSpeak;
        configured = new ConfiguredUsers(configuration, table);
    }

    private void checkMayShare(List<Credential> changes) {
        if (!allSpeak.test(ProtocolVersion.JOBS)
                && changes.stream()
                        .anyMatch(each -> each.isUser() && UserRules.parse(table, each.text()).restrictsDatabases())) {
            throw new CommandException(DATABASES_NEED_UPGRADE);
        }
        if (!allSpeak.test(ProtocolVersion.USER_LIMITS) && changes.stream()
                .anyMatch(each -> each.isUser() && UserRules.parse(table, each.text()).limits().isAnySet())) {
            throw new CommandException(LIMITS_NEED_UPGRADE);
        }
    }

    Credentials credentials() {
        return credentials;
    }

    synchronized void open() throws IOException {
        Map<String, String> texts = configured.read();
        texts.put(Credential.PASSWORD, Credential.textOf(configuration, Settings.REQUIREPASS));
        texts.put(Credential.CLUSTER_SECRET, Credential.textOf(configuration, Settings.CLUSTER_SECRET));
        Credentials stored = Credentials.decode(file.read());
        Credentials next = stored.startedWith(texts);
        // A node has to start on a full disk.
        if (!next.shared().isEmpty() && !next.equals(stored)) {
            file.write(next.encode());
        }
        apply(next, changedUsers(next), null, false);
        next.shared().forEach((name, shared) -> {
            String label = shared.isUser() ? "user " + name : name.strip();
            if (!next.get(name).text().equals(shared.text())) {
                LOG.warn("{} is as in this node's edited settings; other nodes may differ", label);
            } else if (!texts.getOrDefault(name, shared.text()).equals(shared.text())) {
                LOG.info("{} is as a command has set it, not as in the settings", label);
            }
        });
    }

    /** {@code ACL SETUSER}. */
    public synchronized void set(String name, List<String> rules) throws IOException {
        UserRules.checkName(name);
        HiddenRules.check(name);
        User user = UserRules.of(table, configuration).from(credentials.get(name).text()).with(rules).user();
        change(Map.of(name, user.text()), null);
    }

    /** {@code ACL DELUSER}; returns how many of the users there were. */
    public synchronized int delete(List<String> names, Session caller) throws IOException {
        if (names.contains(Principal.DEFAULT_NAME)) {
            throw new CommandException("ERR The 'default' user cannot be removed");
        }
        Map<String, String> texts = new HashMap<>();
        names.stream().filter(name -> accounts.find(name) != null).forEach(name -> texts.put(name, ""));
        change(texts, caller);
        return texts.size();
    }

    /** {@code ACL LOAD}. */
    public synchronized void load(Session caller) throws IOException {
        checkHasFile();
        Map<String, String> texts = configured.read();
        accounts.all().forEach(account -> texts.putIfAbsent(account.name(), ""));
        change(texts, caller);
        commit(credentials.saved(Credential::isUser), null, false);
        accounts.all().stream()
                .filter(account -> account != accounts.defaultAccount())
                .forEach(account -> accounts.disconnect(account, caller));
    }

    /** {@code ACL SAVE}. */
    public synchronized void save() throws IOException {
        checkHasFile();
        configured.writeFile(accounts.all());
        commit(credentials.saved(Credential::isUser), null, false);
    }

    /** {@code CONFIG REWRITE}. */
    public synchronized void rewrite(ConfigurationFile settings) throws IOException {
        if (!configured.hasFile()) {
            configured.writeLines(accounts.all());
        }
        String ofDefault = Objects.requireNonNull(configured.read().get(Principal.DEFAULT_NAME));
        settings.rewrite(configuration);
        Credentials saved = credentials.saved(entry -> !entry.isUser() || !configured.hasFile());
        // Beside an aclfile, a rewritten requirepass can change what the settings say of the default user.
        commit(saved.savedAs(Principal.DEFAULT_NAME, ofDefault), null, false);
    }

    private void checkHasFile() {
        if (!configured.hasFile()) {
            throw new CommandException("ERR This Redis instance is not configured to use an ACL file."
                    + " Users are kept in the data directory without one.");
        }
    }

    /** Takes the secrets among the named settings from {@code next}. */
    synchronized void changeSecrets(Set<String> named, Configuration next) throws IOException {
        long now = System.currentTimeMillis();
        long version = credentials.nextVersion(now);
        List<Credential> changes = new ArrayList<>();
        if (named.contains(Settings.REQUIREPASS.name())) {
            String password = Credential.textOf(next, Settings.REQUIREPASS);
            User before = accounts.defaultAccount().user();
            long graceMillis = hasRequiredPassword(before) ? next.number(Settings.REQUIREPASS_GRACE) * 1000 : 0;
            User after = new UserRules(table, false).from(before.text()).withPassword(password).user();
            changes.add(credentials.get(Credential.PASSWORD).replacedBy(password, version, now, graceMillis));
            changes.add(new Credential(Principal.DEFAULT_NAME, version, after.text()));
        }
        if (named.contains(Settings.CLUSTER_SECRET.name())) {
            String secret = Credential.textOf(next, Settings.CLUSTER_SECRET);
            long graceMillis = next.number(Settings.CLUSTER_SECRET_GRACE) * 1000;
            changes.add(credentials.get(Credential.CLUSTER_SECRET).replacedBy(secret, version, now, graceMillis));
        }
        checkMayShare(changes);
        share(changes, null, false);
    }

    /** Whether {@code requirepass} is one of its passwords. Takes no lock. */
    boolean hasRequiredPassword(User user) {
        return user.hasPassword(User.hash(Topic.bytes(credentials.get(Credential.PASSWORD).text())));
    }

    private void change(Map<String, String> texts, @Nullable Session caller) throws IOException {
        long now = System.currentTimeMillis();
        long version = credentials.nextVersion(now);
        List<Credential> changes = new ArrayList<>();
        texts.forEach((name, text) -> changes.add(new Credential(name, version, text)));
        if (credentials.with(changes, now).sharedBytes() > Math.max(BYTES_MAX, credentials.sharedBytes())) {
            throw new CommandException("OOM all users together may take " + BYTES_MAX + " bytes");
        }
        String ofDefault = texts.get(Principal.DEFAULT_NAME);
        if (ofDefault != null && !UserRules.parse(table, ofDefault).needsPassword()) {
            // CONFIG REWRITE would keep it, and it would count again after a restart.
            changes.add(new Credential(Credential.PASSWORD, version, ""));
        }
        checkMayShare(changes);
        share(changes, caller, false);
    }

    /** Takes what another node has told. */
    synchronized void merge(List<Credential> told, boolean isLate) throws IOException {
        Map<String, Credential> known = credentials.shared();
        share(told.stream().filter(entry -> entry.isLaterThan(known.get(entry.name()))).toList(), null, isLate);
    }

    private void share(List<Credential> changes, @Nullable Session caller, boolean isLate) throws IOException {
        if (!changes.isEmpty()) {
            commit(credentials.with(changes, System.currentTimeMillis()), caller, isLate);
            // News of other nodes is passed on as well: its origin may fail before it has reached everybody.
            changes.forEach(entry -> announce.accept(entry.name()));
        }
    }

    private void commit(Credentials next, @Nullable Session caller, boolean isLate) throws IOException {
        Map<String, User> changed = changedUsers(next);
        if (!next.equals(credentials)) {
            file.write(next.encode());
            apply(next, changed, caller, isLate);
        }
    }

    private Map<String, User> changedUsers(Credentials next) {
        Map<String, User> changed = new HashMap<>();
        for (String name : next.names()) {
            Credential entry = next.get(name);
            if (entry.isUser() && !entry.text().equals(credentials.get(name).text())) {
                changed.put(name, UserRules.parse(table, entry.text()));
            }
        }
        return changed;
    }

    private void apply(Credentials next, Map<String, User> changed, @Nullable Session caller, boolean isLate) {
        credentials = next;
        changed.forEach((name, user) -> {
            if (next.get(name).text().isEmpty()) {
                accounts.remove(name, caller);
            } else {
                accounts.put(name, user, isLate);
            }
        });
        for (String secret : List.of(Credential.PASSWORD, Credential.CLUSTER_SECRET)) {
            configuration.start(secret.strip(), ByteText.of(Topic.bytes(next.get(secret).text())));
        }
        nodePasswords.review(this);
    }
}
