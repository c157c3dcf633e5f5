package io.ringtail.server.security;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.config.Misspelling;
import io.ringtail.server.session.Topic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands with the databases, keys and channels that they may be used on. One selector has to allow all of a request.
 * Built by {@link UserRules}; not changed once its user is made.
 */
public final class Selector {
    static final String SYNTAX = "Syntax error";
    private static final int READ = 1;
    private static final int WRITE = 2;
    private static final int BOTH = READ | WRITE;
    private static final String ALL = "*";

    private record Keys(GlobPattern pattern, int access) {}

    private final CommandRules commands = new CommandRules();
    private final Map<String, Keys> keys = new LinkedHashMap<>();
    private final Map<String, GlobPattern> channels = new LinkedHashMap<>();
    private int accessToAll;

    /** Null for all. */
    private @Nullable AllowedDatabases databases;

    Selector(boolean hasAllChannels) {
        if (hasAllChannels) {
            addChannels(ALL);
        }
    }

    /**
     * Returns whether the rule means anything here.
     *
     * @throws IllegalArgumentException with the reason
     */
    boolean apply(String rule, CommandTable table, RuleSource source) {
        if (!UserRules.isWord(rule)) {
            throw new IllegalArgumentException(SYNTAX);
        }
        String lower = rule.toLowerCase(Locale.ROOT);
        switch (lower) {
            case "allkeys" -> addKeys(ALL, BOTH);
            case "resetkeys" -> {
                keys.clear();
                accessToAll = 0;
            }
            case "allchannels" -> addChannels(ALL);
            case "resetchannels" -> channels.clear();
            case "allcommands", "nocommands" -> commands.apply(lower.startsWith("all"), "@all", table, source);
            case "alldbs" -> databases = null;
            case "resetdbs" -> databases = AllowedDatabases.NONE;
            default -> {
                if (lower.startsWith("db=")) {
                    databases = AllowedDatabases.parse(lower.substring("db=".length()));
                    return true;
                }
                if (source == RuleSource.SETTINGS && isUnknownGrant(lower)) {
                    return false;
                }
                switch (rule.charAt(0)) {
                    case '+', '-' -> {
                        return commands.apply(rule.charAt(0) == '+', lower.substring(1), table, source);
                    }
                    case '&' -> addChannels(rule.substring(1));
                    default -> {
                        int end = rule.indexOf('~') + 1;
                        addKeys(rule.substring(end), access(lower.substring(0, end)));
                    }
                }
            }
        }
        return true;
    }

    /** A later server may write a word like {@code alldbs} for all of something new. Such a word restricts nothing. */
    private static boolean isUnknownGrant(String lower) {
        return lower.matches("all(?!ow)[a-z-]{2,32}")
                && Misspelling.of(lower, Stream.of("allkeys", "allchannels", "allcommands", "alldbs"), 2) == null;
    }

    /** Empty if it has all databases: {@code alldbs} stays out of the text, which older nodes have to read. */
    public String databasesText() {
        return databases == null ? "" : databases.text();
    }

    private static int access(String prefix) {
        return switch (prefix) {
            case "~", "%rw~", "%wr~" -> BOTH;
            case "%r~" -> READ;
            case "%w~" -> WRITE;
            default -> throw new IllegalArgumentException(SYNTAX);
        };
    }

    private void addKeys(String pattern, int access) {
        if (pattern.equals(ALL)) {
            accessToAll |= access;
        } else if (accessToAll == BOTH) {
            throw afterAll("keys", "patterns");
        }
        Keys before = keys.get(pattern);
        if (accessToAll == BOTH) {
            keys.clear();
        }
        int joined = before == null ? access : access | before.access;
        keys.put(pattern, new Keys(new GlobPattern(Topic.bytes(pattern)), joined));
    }

    private void addChannels(String pattern) {
        if (pattern.equals(ALL)) {
            channels.clear();
        } else if (channels.containsKey(ALL)) {
            throw afterAll("channels", "channels");
        }
        channels.put(pattern, new GlobPattern(Topic.bytes(pattern)));
    }

    private static IllegalArgumentException afterAll(String kind, String listed) {
        return new IllegalArgumentException("Adding a pattern after the * pattern has no effect. Use 'reset" + kind
                + "' to start with an empty list of " + listed);
    }

    boolean allowsAll() {
        return commands.allowsAll() && accessToAll == BOTH && channels.containsKey(ALL) && databases == null;
    }

    /** Null if the request is allowed. */
    @Nullable Denial check(Command command, Request request, int database) {
        if (!commands.allows(command, request)) {
            return new Denial(Denial.Reason.COMMAND, 0, command.fullName());
        }
        if (databases != null && databases.check(command, request, database) instanceof Denial denial) {
            return denial;
        }
        if (command.has(CommandFlag.PUBSUB)) {
            return checkChannels(command, request);
        }
        if (accessToAll == BOTH) {
            return null;
        }
        int[] refused = {0};
        KeyPositions.forEach(command, request, index -> {
            if (refused[0] == 0 && !allowsKey(command, request, index)) {
                refused[0] = index;
            }
        });
        if (refused[0] != 0) {
            return Denial.of(Denial.Reason.KEY, request, refused[0]);
        }
        return accessToAll != READ && command.name().startsWith("sort") ? checkSortOptions(request) : null;
    }

    private boolean allowsKey(Command command, Request request, int index) {
        for (Keys allowed : keys.values()) {
            if (allowed.pattern.matches(request.array(), request.offset(index), request.size(index))
                    && (allowed.access == BOTH || (needed(command, request, index) & ~allowed.access) == 0)) {
                return true;
            }
        }
        return false;
    }

    private static int needed(Command command, Request request, int index) {
        List<String> done = CommandTraits.of(command).doneTo(command, request, index);
        boolean writes = done.contains("insert") || done.contains("update") || done.contains("delete");
        return (done.contains("access") ? READ : 0) | (writes ? WRITE : 0);
    }

    private static @Nullable Denial checkSortOptions(Request request) {
        int at = 2;
        while (at + 1 < request.count()) {
            boolean takesPattern = request.is(at, "BY") || request.is(at, "GET");
            if (takesPattern && Topic.text(request.bytes(at + 1)).contains(ALL)) {
                return Denial.of(Denial.Reason.SORT_OPTION, request, at);
            }
            at += takesPattern || request.is(at, "STORE") ? 2 : 1;
        }
        return null;
    }

    private @Nullable Denial checkChannels(Command command, Request request) {
        int last = switch (command.name()) {
            case "publish", "spublish" -> 1;
            case "subscribe", "ssubscribe", "psubscribe" -> request.count() - 1;
            default -> 0;
        };
        for (int i = 1; i <= last; i++) {
            if (!allowsChannel(request.bytes(i), command.name().equals("psubscribe"))) {
                return Denial.of(Denial.Reason.CHANNEL, request, i);
            }
        }
        return null;
    }

    /** A pattern has to be one of the rules, letter for letter. */
    /** Whether a pattern allows all keys that begin with a prefix: it matches the prefix, and ends with a wildcard. */
    boolean allowsPrefix(byte[] prefix, boolean writes) {
        int needed = writes ? WRITE : READ;
        return (accessToAll & needed) != 0 || keys.entrySet().stream().anyMatch(allowed ->
                (allowed.getValue().access & needed) != 0
                        && endsWithWildcard(allowed.getKey())
                        && allowed.getValue().pattern.matches(prefix, 0, prefix.length));
    }

    /** A star that may be escaped, or may lie in a class that is never closed, does not count. */
    private static boolean endsWithWildcard(String pattern) {
        int classStart = pattern.lastIndexOf('[');
        return pattern.endsWith("*")
                && !pattern.endsWith("\\*")
                && (classStart < 0 || (pattern.indexOf(']', classStart) > 0 && pattern.indexOf('\\', classStart) < 0));
    }

    boolean allowsChannel(byte[] name, boolean isPattern) {
        return channels.containsKey(ALL) || (isPattern
                ? channels.containsKey(Topic.text(name))
                : channels.values().stream().anyMatch(pattern -> pattern.matches(name, 0, name.length)));
    }

    public String commandsText() {
        return commands.text();
    }

    public String keysText() {
        StringJoiner text = new StringJoiner(" ");
        keys.forEach((pattern, allowed) ->
                text.add((allowed.access == BOTH ? "~" : allowed.access == READ ? "%R~" : "%W~") + pattern));
        return text.toString();
    }

    public String channelsText() {
        return channels.keySet().stream().map(pattern -> "&" + pattern).collect(Collectors.joining(" "));
    }

    /** Rules that make the same selector, whatever {@code acl-pubsub-default} is. */
    String text() {
        String reset = channels.containsKey(ALL) ? "" : "resetchannels";
        return Stream.of(keysText(), reset, channelsText(), databasesText(), commandsText())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
