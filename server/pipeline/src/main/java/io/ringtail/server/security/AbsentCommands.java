package io.ringtail.server.security;

import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.config.Misspelling;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether a rule may name a command, a subcommand or a category that Ringtail lacks. Such a rule stays in its
 * user's text, so it takes effect in the version that gets the command. Pure.
 */
final class AbsentCommands {
    private static final String UNKNOWN = "Unknown command or category name in ACL";

    /** Of Redis up to 8.10, Valkey up to 9.1, and the modules that come with them. */
    private static final Pattern OF_REDIS = Pattern.compile(String.join(
            "|",
            "failover|replicaof|slaveof|migrate|restore-asking|pfdebug|pfselftest",
            "clusterscan|trimslots|sflush|increx|msetex|b?lmovem|sunioncard|sdiffcard",
            "ar(count|del|delrange|get|getrange|grep|info|insert|lastitems|len|mget|mset|next|op|ring|scan|seek|set)",
            "v(add|card|dim|emb|getattr|info|ismember|links|randmember|range|rem|setattr|sim)",
            "(commandlog|hotkeys|himport|sentinel)(\\|[a-z-]+)?",
            "script\\|debug|client\\|(capa|import-source)|(cluster|debug|module)\\|[a-z-]+",
            "_?(bf|cf|cms|ft|json|search|tdigest|timeseries|topk|ts)\\.[a-z_]+(\\|[a-z_-]+)?",
            "@(array|bloom|cms|cuckoo|json|search|tdigest|timeseries|topk|vectorset)"));

    private static final Pattern NAME = Pattern.compile("@[a-z][a-z0-9_-]*|[a-z_][a-z0-9_.-]*(\\|[a-z_][a-z0-9_.-]*)?");
    private static final int NAME_LENGTH_MAX = 128;

    private AbsentCommands() {}

    /**
     * Checks a name that the table lacks.
     *
     * @throws IllegalArgumentException with the reason
     */
    static void check(String name, CommandTable table, RuleSource source) {
        if (source == RuleSource.STORED || OF_REDIS.matcher(name).matches()) {
            return;
        }
        if (source == RuleSource.COMMAND
                || name.length() > NAME_LENGTH_MAX
                || !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(UNKNOWN);
        }
        // No server can deny a first argument, and passing over -select|0 would leave it allowed.
        int bar = name.indexOf('|');
        if (bar > 0 && table.find(name.substring(0, bar)) instanceof Command first && first.subcommandIndex() == null) {
            throw new IllegalArgumentException(UNKNOWN);
        }
        String meant = Misspelling.of(name, knownNames(table), 1);
        if (meant != null) {
            throw new IllegalArgumentException(UNKNOWN + "; did you mean '" + meant + "'?");
        }
    }

    private static Stream<String> knownNames(CommandTable table) {
        Stream<String> categories = Stream.concat(CommandTraits.CATEGORIES.stream(), Stream.of("all"));
        return Stream.concat(table.indexed().stream().map(Command::fullName), categories.map(name -> "@" + name));
    }
}
