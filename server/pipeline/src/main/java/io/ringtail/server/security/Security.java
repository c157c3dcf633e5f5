package io.ringtail.server.security;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Transaction;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One server's users, secrets and TLS. Whatever serves clients gets its context from {@link #tls}, finds the user with
 * {@link #authenticate}, and asks {@link User#check} what that user may do. Safe for concurrent use.
 *
 * <p>A request is checked once, at the node of its client. Only the commands that a script calls are checked where the
 * script runs, so a forwarded script takes the permissions of its user along.
 */
public final class Security {
    private static final int FORWARDED_BYTES_MAX = 1 << 20;
    private static final String UPGRADE_FIRST = "ERR users need version " + ProtocolVersion.USERS
            + " of the protocol between nodes, and a member is older: upgrade it first";

    private final Configuration configuration;
    private final CommandTable table;
    private final boolean isStored;
    private final Accounts accounts;
    private final Logins logins;
    private final Users users;
    private final DenialLog log;
    private final Tls tls;
    private final NodePasswords nodePasswords;

    /** Parsed permissions of forwarded scripts. */
    private final Map<String, User> forwarded = new ConcurrentHashMap<>();
    private final AtomicLong forwardedBytes = new AtomicLong();

    /** There from the first loop on, if the data are those of a node. */
    private volatile @Nullable UserExchange exchange;

    public Security(Configuration configuration, CommandTable table, Sessions sessions, SmallFile file) {
        this.configuration = configuration;
        this.table = table;
        isStored = !file.equals(SmallFile.NONE);
        accounts = new Accounts(sessions, table);
        logins = new Logins(accounts);
        log = new DenialLog(configuration);
        tls = new Tls(configuration);
        nodePasswords = new NodePasswords(configuration, table, accounts, tls);
        users = new Users(configuration, table, accounts, file, this::announce, nodePasswords, this::allSpeak);
    }

    /** Called once for each event loop, before the node starts. */
    public void openLoop(@Nullable DataLoop links) {
        if (links != null && isStored) {
            UserExchange shared = exchange == null ? new UserExchange(users, links) : exchange;
            exchange = shared;
            links.serve(MessageType.USERS, (from, id, in) -> shared.request(links.loop(), from, id, in));
        }
    }

    /** Reads users and certificates, before the node starts. */
    public void open() throws IOException {
        users.open();
        tls.open();
        configuration.whenChanged(Settings.TLS_AUTH_CLIENTS, _ -> nodePasswords.review(users));
    }

    public Accounts accounts() {
        return accounts;
    }

    public Logins logins() {
        return logins;
    }

    public Users users() {
        return users;
    }

    public DenialLog log() {
        return log;
    }

    public NodePasswords nodePasswords() {
        return nodePasswords;
    }

    public Tls tls() {
        return tls;
    }

    /**
     * The user of that name and password; null if there is none, or it is switched off. Does not block.
     *
     * @param client describes who has failed, for {@code ACL LOG}
     */
    public @Nullable Account authenticate(byte[] name, byte[] password, Supplier<String> client) {
        String userName = Topic.text(Arrays.copyOf(name, Math.min(name.length, UserRules.NAME_BYTES_MAX + 1)));
        String hash = User.hash(password);
        Account account = accounts.find(userName);
        User user = account == null ? User.NOBODY : account.user();
        if (user.isEnabled() && (!user.needsPassword() || user.hasPassword(hash)
                || (account == accounts.defaultAccount() && isInGrace(user, password)))) {
            return account;
        }
        log.add(new DenialLog.Refused("auth", "toplevel", "AUTH", userName), client.get());
        return null;
    }

    private boolean isInGrace(User user, byte[] password) {
        Credential required = users.credentials().get(Credential.PASSWORD);
        return required.acceptsPrevious(System.currentTimeMillis())
                && MessageDigest.isEqual(password, Topic.bytes(required.previous()))
                && users.hasRequiredPassword(user);
    }

    /** The secret of the cluster, and then the previous one while that is valid. */
    public List<String> clusterSecrets() {
        Credential secret = users.credentials().get(Credential.CLUSTER_SECRET);
        return Stream.of(secret.text(), secret.previous())
                .limit(secret.acceptsPrevious(System.currentTimeMillis()) ? 2 : 1)
                .map(text -> ByteText.of(Topic.bytes(text)))
                .toList();
    }

    // ---- requests

    /** Null if the caller may run the request. Logs nothing. */
    public static @Nullable Denial check(Caller caller, Command command, Request request) {
        return check(caller, command, request, caller.database());
    }

    private static @Nullable Denial check(Caller caller, Command command, Request request, int database) {
        Account account = (Account) caller.principal();
        return account != null && account.isRestricted() ? account.user().check(command, request, database) : null;
    }

    /** The error for a client's request, which is logged; null if the request is allowed. */
    public @Nullable String refusal(Session session, Command command, Request request) {
        Transaction transaction = session.transaction();
        int database = session.database();
        Denial denial = check(
                session.caller(), command, request, transaction == null ? database : transaction.database(database));
        if (transaction != null && command.has(CommandFlag.RUNS_QUEUE)) {
            // The user may have changed since the commands were queued.
            for (int i = 0; denial == null && i < transaction.queue().size(); i++) {
                Request queued = transaction.queue().get(i);
                Command next = table.require(queued);
                denial = check(session.caller(), next, queued, database);
                database = NamedDatabases.after(next.name(), queued, database, configuration.integer(Settings.DATABASES));
            }
        }
        if (denial != null) {
            note(session.caller(), denial, transaction == null ? "toplevel" : "multi");
            return denial.error();
        }
        if (!command.has(CommandFlag.SCRIPT) || !(session.principal() instanceof Account account)) {
            return null;
        }
        if (account.user().restrictsDatabases() && !allSpeak(ProtocolVersion.JOBS)) {
            return Users.DATABASES_NEED_UPGRADE;
        }
        return account.isRestricted() && hasOldMembers() ? UPGRADE_FIRST : null;
    }

    /** Whether a request may read, or else write, all keys that begin with some prefixes. */
    public static boolean mayUse(
            Caller caller, Command command, Request request, List<byte[]> prefixes, boolean writes) {
        Account account = (Account) caller.principal();
        return account == null
                || !account.isRestricted()
                || account.user().mayUse(command, request, caller.database(), prefixes, writes);
    }

    /** Notes in the log that a user lacks the keys of an index, and returns the error. */
    public String refusalOfIndex(Caller caller, String index) {
        note(caller, new Denial(Denial.Reason.KEY, 1, index), "toplevel");
        return "NOPERM User does not have the required permissions to query the index";
    }

    /** The same for a command that a script calls. */
    public @Nullable String refusalInScript(Caller caller, Command command, Request request) {
        Denial denial = check(caller, command, request);
        if (denial == null) {
            return null;
        }
        note(caller, denial, "lua");
        return denial.errorInScript();
    }

    /** The same for a client that has no session. */
    public @Nullable String refusal(Account account, int database, Request request, String client) {
        Denial denial = account.user().check(table.require(request), request, database);
        if (denial == null) {
            return null;
        }
        log.add(new DenialLog.Refused(denial.noun(), "toplevel", denial.object(), account.name()), client);
        return denial.error();
    }

    private void note(Caller caller, Denial denial, String context) {
        log.add(new DenialLog.Refused(denial.noun(), context, denial.object(), caller.userName()),
                caller.line().get());
    }

    /** The user of a script that another node has sent. */
    public Principal forwardedUser(String name, String permissions) {
        User user = forwarded.get(permissions);
        if (user == null) {
            try {
                user = UserRules.parse(table, permissions);
            } catch (CommandException e) {
                throw new MalformedMessageException("forwarded permissions: " + e.getMessage());
            }
            if (forwardedBytes.addAndGet(permissions.length()) > FORWARDED_BYTES_MAX) {
                forwardedBytes.set(0);
                forwarded.clear();
            }
            forwarded.put(permissions, user);
        }
        return new Account(name, user);
    }

    // ---- changes

    /** Whether a setting has to be changed by {@link #change}. */
    public static boolean governs(String setting) {
        return isSecret(setting) || Tls.governs(setting);
    }

    public static boolean isSecret(String setting) {
        return setting.equals(Settings.REQUIREPASS.name()) || setting.equals(Settings.CLUSTER_SECRET.name());
    }

    /** As {@link Configuration#change}, with names in lower case. Waits for the disk. */
    public void change(Map<String, String> changes) {
        if (changes.containsKey(Settings.CLUSTER_SECRET.name())) {
            checkAllUpgraded();
        }
        tls.change(changes, next -> {
            try {
                users.changeSecrets(changes.keySet(), next);
            } catch (IOException e) {
                throw new CommandException("ERR the secret cannot be stored: " + FileFailure.reason(e));
            }
            Map<String, String> rest = new LinkedHashMap<>(changes);
            rest.keySet().removeIf(Security::isSecret);
            configuration.change(rest);
        });
    }

    private void announce(String name) {
        if (exchange != null) {
            exchange.announcer.changed(name);
        }
    }

    private boolean hasOldMembers() {
        return exchange != null && exchange.hasOldMembers();
    }

    private boolean allSpeak(int version) {
        return exchange == null || exchange.allSpeak(version);
    }

    public void checkAllUpgraded() {
        if (hasOldMembers()) {
            throw new CommandException(UPGRADE_FIRST);
        }
    }

    /** Blocks until the nodes that can be reached have this thread's changes on their disks. */
    public void awaitTold() {
        if (exchange != null && !exchange.awaitTold()) {
            throw new CommandException("TIMEOUT the change is made here, but not every node has confirmed it yet");
        }
    }

    /** Blocks until a node that has just started knows what it has missed. */
    public void awaitHeard() {
        if (exchange != null) {
            exchange.awaitHeard();
        }
    }
}
