package io.ringtail.server.security;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationFile;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Settings;
import io.ringtail.server.session.Principal;
import io.ringtail.server.session.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users that the settings describe: by {@code requirepass}, and by {@code user} lines or the {@code aclfile}. Users
 * are given as their rules by their names. Waits for the disk; used by one thread at a time.
 */
record ConfiguredUsers(Configuration configuration, CommandTable table) {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredUsers.class);

    boolean hasFile() {
        return !configuration.text(Settings.ACLFILE).isEmpty();
    }

    /** @throws IOException naming the place of what is wrong */
    Map<String, String> read() throws IOException {
        if (hasFile() && !configuration.users().isEmpty()) {
            throw new IOException("there are 'user' lines and an 'aclfile'; keep the users in one place");
        }
        Map<String, String> users = new HashMap<>();
        for (List<String> line : configuration.users()) {
            List<String> words = line.stream().map(word -> Topic.text(ByteText.bytes(word))).toList();
            add(users, words, "user " + line.getFirst());
        }
        if (hasFile()) {
            readFile(users, configuration.path(Settings.ACLFILE));
        }
        if (leavesServerOpen(users)) {
            LOG.warn("{} no user 'default' (in lower case), and there is no requirepass: by these settings anybody"
                    + " may do everything without a password. Add 'user default off', or give it a password",
                    hasFile() ? "aclfile " + configuration.path(Settings.ACLFILE) + " has" : "the 'user' lines have");
        }
        users.put(Principal.DEFAULT_NAME,
                withPassword(users.getOrDefault(Principal.DEFAULT_NAME, UserRules.EVERYTHING)));
        return users;
    }

    /** Whether the operator has set up users, but has said nothing of the one that needs no login. */
    private boolean leavesServerOpen(Map<String, String> users) {
        return (hasFile() || !users.isEmpty())
                && !users.containsKey(Principal.DEFAULT_NAME)
                && configuration.text(Settings.REQUIREPASS).isEmpty();
    }

    /** Unlike in Redis, {@code nopass} does not take {@code requirepass} away. */
    private String withPassword(String rules) {
        String password = Credential.textOf(configuration, Settings.REQUIREPASS);
        User user = UserRules.parse(table, rules);
        if (!user.needsPassword()) {
            return new UserRules(table, false).from(rules).withPassword(password).user().text();
        }
        if (!password.isEmpty() && !user.hasPassword(User.hash(Topic.bytes(password)))) {
            LOG.warn("requirepass has no effect: the rules of user 'default' say which passwords it has");
        }
        return rules;
    }

    private void readFile(Map<String, String> users, Path path) throws IOException {
        byte[] bytes;
        try {
            bytes = configuration.pipes().read(path, Users.BYTES_MAX);
        } catch (IOException e) {
            throw new IOException("cannot read aclfile " + path + ": " + FileFailure.reason(e), e);
        }
        if (bytes.length > Users.BYTES_MAX) {
            throw new IOException("aclfile " + path + " has more than " + Users.BYTES_MAX + " bytes");
        }
        List<String> lines = Topic.text(bytes).lines().toList();
        if (lines.stream().allMatch(String::isBlank)) {
            LOG.warn("aclfile {} is empty", path);
        }
        for (int i = 0; i < lines.size(); i++) {
            List<String> words = UserRules.words(lines.get(i));
            String place = path + ", line " + (i + 1);
            if (words.size() > 1 && words.getFirst().equals("user")) {
                add(users, words.subList(1, words.size()), place);
            } else if (!words.isEmpty() && !words.getFirst().startsWith("#")) {
                throw new IOException(place + ": a line begins with 'user' and a name");
            }
        }
    }

    private void add(Map<String, String> users, List<String> words, String place) throws IOException {
        try {
            words.forEach(HiddenRules::check);
            UserRules.checkName(words.getFirst());
            UserRules rules = UserRules.of(table, configuration).withLine(words.subList(1, words.size()));
            User user = rules.user();
            if (!rules.withoutEffect().isEmpty()) {
                LOG.warn("{}: these rules name nothing that exists here: {}", place,
                        String.join(" ", rules.withoutEffect()));
            }
            if (users.put(words.getFirst(), user.text()) != null) {
                throw new IOException(place + ": Duplicate user '" + words.getFirst() + "' found");
            }
        } catch (CommandException e) {
            throw new IOException(place + ": " + String.valueOf(e.getMessage()).substring("ERR ".length()), e);
        }
    }

    void writeFile(Collection<Account> accounts) throws IOException {
        String lines = accounts.stream()
                .map(account -> "user " + account.name() + " " + account.user().text() + "\n")
                .collect(Collectors.joining());
        ConfigurationFile.replacePrivately(configuration.path(Settings.ACLFILE), Topic.bytes(lines));
    }

    /** Makes them the {@code user} lines of the configuration, except for what {@code requirepass} says. */
    void writeLines(Collection<Account> accounts) {
        String implied = Principal.DEFAULT_NAME + " " + withPassword(UserRules.EVERYTHING);
        configuration.users(accounts.stream()
                .map(account -> account.name() + " " + account.user().text())
                .filter(line -> !line.equals(implied))
                .map(line -> UserRules.words(ByteText.of(Topic.bytes(line))))
                .toList());
    }
}
