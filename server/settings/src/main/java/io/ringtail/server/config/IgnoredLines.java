package io.ringtail.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a line without effect may be passed over. A file of a later Redis or Valkey has settings that are
 * unknown here, and most of them tune what Ringtail does in its own way. A start is refused only where an operator
 * could believe in a protection that is not there. No reason quotes a value, which may be a password.
 */
final class IgnoredLines {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_.-]{0,127}");

    /** A longer name may have two mistakes. Among shorter ones, two edits lead to unrelated words. */
    private static final int SHORT_NAME_LENGTH = 7;

    private static final Pattern SECURITY = topic(
            "pass|auth|secret|crypt|secur|protect|restrict|sandbox|firewall|cipher|credential|ldap|permission"
                    + "|(allow|deny|white|black|block)-?list|read-?only|(rename|disabled?)-commands?",
            "acls?|m?tls|ssl|certs?|certificates?|users?|username|login|token|pwd|bind|listen|deny|denied|allowed");
    private static final Pattern DURABILITY = topic(
            "fsync|durab|persist|quorum|consisten|min-(replicas|slaves)|sync(hronous)?-(repl|write|commit)", "wal");

    private IgnoredLines() {}

    /** Finds {@code parts} anywhere in a name, and {@code words} between its hyphens. */
    private static Pattern topic(String parts, String words) {
        return Pattern.compile(parts + "|\\b(" + words + ")\\b");
    }

    /** Why a line with an unknown name must stop the start; null if it may be passed over. */
    static @Nullable String dangerOfUnknown(Directive directive) {
        String name = directive.name().toLowerCase(Locale.ROOT).replace('_', '-');
        String meant = Misspelling.of(name, effectiveNames(), name.length() > SHORT_NAME_LENGTH ? 2 : 1);
        if (meant != null) {
            return "did you mean '" + meant + "'?";
        }
        List<String> values = directive.values();
        if (!NAME.matcher(name).matches()
                || values.isEmpty()
                || values.getFirst().startsWith("=")) {
            return "a line has a name and a value, as in 'port 6379'";
        }
        String topic = SECURITY.matcher(name).find()
                ? "security"
                : DURABILITY.matcher(name).find() ? "durability" : "";
        if (!topic.isEmpty() && !values.equals(List.of(""))) {
            return "it may be about " + topic + ", so it is not passed over; remove the line to start without it";
        }
        return swallowed(directive);
    }

    /**
     * What an ignored line would take with it: a setting behind a lost line break, or a configuration file that was
     * named behind an option. Null if there is nothing of the kind.
     */
    static @Nullable String swallowed(Directive directive) {
        // A module has arguments of its own, such as TIMEOUT.
        boolean isModule = directive.name().equalsIgnoreCase("loadmodule");
        List<String> values = directive.values();
        int end = directive.commentIndex() < 0 ? values.size() : directive.commentIndex();
        for (int i = 0; i < end; i++) {
            String word = values.get(i)
                    .toLowerCase(Locale.ROOT)
                    .replaceFirst("^-+", "")
                    .replaceFirst("=.*", "");
            if (!isModule && end > 1 && effectiveNames().anyMatch(word::equals) && !isShutdownFlag(directive, word)) {
                return "'" + word + "' stands among its values, where it would be lost";
            }
            if (directive.isOption() && isConfigurationFile(directive, i)) {
                return "the file " + values.get(i) + " stands among its values; name the file before all options";
            }
        }
        return null;
    }

    private static boolean isShutdownFlag(Directive directive, String word) {
        return directive.name().toLowerCase(Locale.ROOT).startsWith("shutdown-on-") && word.equals("save");
    }

    /** The first value of an option such as {@code cluster-config-file} is a file of its own. */
    private static boolean isConfigurationFile(Directive option, int index) {
        String value = option.values().get(index);
        boolean mayBeOne =
                index > 0 || (value.endsWith(".conf") && !option.name().contains("file"));
        return mayBeOne && !value.matches("[0-9]*") && Files.exists(Path.of(value));
    }

    /** The names of all lines that set something or stop a start. */
    private static Stream<String> effectiveNames() {
        return Stream.of(
                        Settings.all().stream().map(Setting::name),
                        RedisDirectives.effectiveNames(),
                        Stream.of("include", "user"))
                .flatMap(names -> names);
    }
}
