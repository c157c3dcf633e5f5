package io.ringtail.server.security;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes a {@link User} of the rules of {@code ACL SETUSER}. Texts have one character for each byte. What is wrong is
 * thrown as a {@link CommandException}, which never quotes a password. Confined to one thread.
 */
final class UserRules {
    /** Of all rules of one user. */
    static final int BYTES_MAX = 256 << 10;

    static final int NAME_BYTES_MAX = 1024;
    static final String EVERYTHING = "on nopass ~* &* +@all";
    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    private final CommandTable table;
    private final boolean hasAllChannels;
    private final Set<String> hashes = new LinkedHashSet<>();
    private final List<Selector> selectors = new ArrayList<>();
    private final Set<String> withoutEffect = new LinkedHashSet<>();
    private boolean isEnabled;
    private boolean needsPassword = true;
    private String payloadFlag = "";
    private UserLimits limits = UserLimits.NONE;

    /** @param hasAllChannels whether a new selector has them */
    UserRules(CommandTable table, boolean hasAllChannels) {
        this.table = table;
        this.hasAllChannels = hasAllChannels;
        selectors.add(new Selector(hasAllChannels));
    }

    static UserRules of(CommandTable table, Configuration configuration) {
        return new UserRules(table, configuration.text(Settings.ACL_PUBSUB_DEFAULT).equals("allchannels"));
    }

    /** The user of a {@link User#text}. */
    static User parse(CommandTable table, String text) {
        return new UserRules(table, false).from(text).user();
    }

    static List<String> words(String text) {
        return Stream.of(text.split("\\s+", -1)).filter(word -> !word.isEmpty()).toList();
    }

    static boolean isWord(String text) {
        return !text.isEmpty() && text.chars().noneMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'));
    }

    static void checkName(String name) {
        if (name.isEmpty() || name.length() > NAME_BYTES_MAX) {
            throw new CommandException("ERR Usernames have 1 to " + NAME_BYTES_MAX + " bytes");
        }
        if (!isWord(name)) {
            throw new CommandException("ERR Usernames can't contain spaces or null characters");
        }
    }

    /** Begins with a {@link User#text}, which another version may have written. */
    UserRules from(String text) {
        return applyAll(words(text), RuleSource.STORED);
    }

    UserRules with(List<String> rules) {
        checkSize(rules.stream().mapToLong(rule -> rule.length() + 1L).sum());
        // A password that a program sends may be random bytes.
        rules.stream()
                .filter(rule -> !rule.startsWith(">") && !rule.startsWith("<"))
                .flatMap(rule -> words(rule).stream())
                .forEach(HiddenRules::check);
        return applyAll(rules, RuleSource.COMMAND);
    }

    /** Takes the rules of a {@code user} line, which a later Redis may have written. */
    UserRules withLine(List<String> rules) {
        checkSize(rules.stream().mapToLong(rule -> rule.length() + 1L).sum());
        return applyAll(rules, RuleSource.SETTINGS);
    }

    /** The rules so far that name nothing which exists here. */
    List<String> withoutEffect() {
        return List.copyOf(withoutEffect);
    }

    /** Replaces the passwords as {@code requirepass} does. */
    UserRules withPassword(String password) {
        return with(List.of("resetpass", password.isEmpty() ? "nopass" : ">" + password));
    }

    private static void checkSize(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new CommandException("ERR the rules of a user have at most " + BYTES_MAX + " bytes");
        }
    }

    private UserRules applyAll(List<String> rules, RuleSource source) {
        int at = 0;
        while (at < rules.size()) {
            int first = at;
            while (rules.get(first).startsWith("(") && !rules.get(at).endsWith(")")) {
                if (++at == rules.size()) {
                    throw new CommandException(
                            "ERR Unmatched parenthesis in acl selector starting at '" + shown(rules.get(first)) + "'.");
                }
            }
            String rule = String.join(" ", rules.subList(first, ++at));
            try {
                apply(rule, source);
            } catch (IllegalArgumentException e) {
                throw new CommandException(
                        "ERR Error in ACL SETUSER modifier '" + shown(rule) + "': " + e.getMessage());
            }
        }
        return this;
    }

    private static String shown(String rule) {
        return NOT_ASCII.matcher(rule.substring(0, Math.min(rule.length(), 128)))
                .replaceAll(found -> "\\\\x" + HexFormat.of().toHexDigits((byte) found.group().charAt(0)))
                .replaceFirst("([<>]).*", "$1(redacted)");
    }

    private void apply(String rule, RuleSource source) {
        String lower = rule.toLowerCase(Locale.ROOT);
        switch (lower) {
            case "" -> {}
            case "on", "off" -> isEnabled = lower.equals("on");
            case "sanitize-payload", "skip-sanitize-payload" -> payloadFlag = lower;
            case "nopass", "resetpass" -> {
                hashes.clear();
                needsPassword = lower.equals("resetpass");
            }
            case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
            case "reset" -> {
                applyAll(List.of("off", "resetpass", "sanitize-payload", "clearselectors"), source);
                selectors.set(0, new Selector(hasAllChannels));
                limits = UserLimits.NONE;
            }
            default -> {
                if (UserLimits.isRule(lower)) {
                    limits = limits.with(lower);
                } else {
                    applyByPrefix(rule, source);
                }
            }
        }
    }

    private void applyByPrefix(String rule, RuleSource source) {
        switch (rule.charAt(0)) {
            case '>', '#' -> {
                hashes.add(hashIn(rule));
                needsPassword = true;
            }
            case '<', '!' -> {
                if (!hashes.remove(hashIn(rule))) {
                    throw new IllegalArgumentException(
                            "The password you are trying to remove from the user does not exist");
                }
            }
            case '(' -> {
                Selector selector = new Selector(hasAllChannels);
                for (String inner : words(rule.substring(1, rule.length() - 1))) {
                    if (inner.endsWith(")")) {
                        // Read again, it would end the selector, and give the rules behind it to the user.
                        throw new IllegalArgumentException(Selector.SYNTAX);
                    }
                    applyTo(selector, inner, source);
                }
                selectors.add(selector);
            }
            default -> applyTo(selectors.getFirst(), rule, source);
        }
    }

    private void applyTo(Selector selector, String rule, RuleSource source) {
        if (!selector.apply(rule, table, source)) {
            withoutEffect.add(rule);
        }
    }

    private static String hashIn(String rule) {
        String given = rule.substring(1);
        if (rule.startsWith(">") || rule.startsWith("<")) {
            return User.hash(Topic.bytes(given));
        }
        if (!given.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("The password hash must be exactly 64 lowercase hexadecimal digits");
        }
        return given;
    }

    User user() {
        List<String> flags = words((isEnabled ? "on " : "off ") + (needsPassword ? "" : "nopass ") + payloadFlag);
        String permissions = selectors.getFirst().text()
                + selectors.stream().skip(1).map(each -> " (" + each.text() + ")").collect(Collectors.joining());
        User user = new User(flags, List.copyOf(hashes), List.copyOf(selectors), permissions, limits);
        checkSize(user.text().length());
        return user;
    }
}
