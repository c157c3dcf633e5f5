package io.ringtail.server.job.transaction;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTraits;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.session.Topic;
import java.util.BitSet;
import java.util.Set;

/**
 * The indexes of a transaction's first and last command on data that conflict with a {@link Concern}. Immutable.
 *
 * @param lastBinding the last one that is a reason to refuse the transaction
 */
record Conflicts(int first, int last, int lastBinding) {
    /** A command of these groups refuses a hash or a JSON document, unless it overwrites its key. */
    private static final Set<String> OTHER_TYPES =
            Set.of("string", "bitmap", "hyperloglog", "list", "set", "sorted-set", "geo", "stream");

    /** @param databases the selected one for each command */
    static Conflicts find(Concern concern, QueuedTransaction queued, int[] databases) {
        int first = Integer.MAX_VALUE;
        int last = -1;
        int lastBinding = -1;
        BitSet deferred = queued.deferred();
        for (int i = 0; i < queued.count(); i++) {
            Command command = queued.command(i);
            if (!deferred.get(i) && conflicts(concern, command, queued.request(i), databases[i])) {
                first = Math.min(first, i);
                last = i;
                lastBinding = binds(concern, command, queued.request(i)) ? i : lastBinding;
            }
        }
        return new Conflicts(first, last, lastBinding);
    }

    /**
     * A script matters to the definitions of indexes only if it flushes a database. {@code EVAL} matters to the cache
     * of scripts only by leaving its own text there, which a server may evict at any time.
     */
    private static boolean binds(Concern concern, Command command, Request request) {
        return switch (concern.subject()) {
            case INDEXES -> !command.has(CommandFlag.SCRIPT);
            case CACHED_SCRIPTS ->
                !command.name().equals("eval") && !command.name().equals("eval_ro");
            case FUNCTIONS -> !concern.sparesFunction().test(Topic.text(request.bytes(1)));
            case LISTING, DOCUMENTS, READ_KEYS, WRITTEN_KEYS -> true;
        };
    }

    /** Whether it matters if a command on data, in the database {@code selected}, runs earlier or later. */
    private static boolean conflicts(Concern concern, Command command, Request request, int selected) {
        boolean writes = command.has(CommandFlag.WRITE);
        return switch (concern.subject()) {
            case LISTING -> false;
            case INDEXES -> writes && usesIndexes(concern, command, selected);
            case DOCUMENTS ->
                writes && mayChangeDocument(command, request) && usesKeys(concern, command, request, selected);
            case READ_KEYS -> writes && usesKeys(concern, command, request, selected);
            case WRITTEN_KEYS ->
                (writes || command.has(CommandFlag.READONLY)) && usesKeys(concern, command, request, selected);
            case FUNCTIONS -> command.name().startsWith("fcall");
            case CACHED_SCRIPTS ->
                command.group().equals("scripting") && !command.name().startsWith("fcall");
        };
    }

    private static boolean mayChangeDocument(Command command, Request request) {
        return switch (command.name()) {
            case "persist" -> false;
            case "expire", "pexpire" -> Numbers.longOr(request, 2, 0) <= 0;
            default ->
                !OTHER_TYPES.contains(command.group())
                        || command.has(CommandFlag.OVERWRITES)
                        || CommandTraits.of(command).keys().stream()
                                .anyMatch(group -> group.flags().contains("OW"));
        };
    }

    /** A flush drops indexes, and a script may flush any database. */
    private static boolean usesIndexes(Concern concern, Command command, int selected) {
        return command.has(CommandFlag.SCRIPT)
                || command.has(CommandFlag.ALL_DATABASES)
                || (selected == concern.database()
                        && (command.name().equals("flushdb") || command.name().equals("ft.del")));
    }

    private static boolean usesKeys(Concern concern, Command command, Request request, int selected) {
        if (usesIndexes(concern, command, selected)) {
            return true;
        }
        if (selected != concern.database()
                && NamedDatabases.arguments(command.name(), request).isEmpty()) {
            return false;
        }
        boolean[] uses = {!KeyPositions.hasKeys(command) || command.has(CommandFlag.READS_BY_PATTERN)};
        KeyPositions.forEach(command, request, index -> {
            String key = Topic.text(request.bytes(index));
            uses[0] |= concern.prefixes().stream().anyMatch(key::startsWith);
        });
        return uses[0];
    }
}
