package io.ringtail.server.migration;

import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.migration.KeyFlow.Role;
import io.ringtail.server.migration.KeyFlow.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys whose content at the source an import does not know. It follows the source's commands as a taint analysis
 * does: a command that uses such a key spoils every key that it writes, and a key that is replaced or deleted is sound
 * again. Without that, {@code BF.ADD} would make a new filter, which denies all items that the source's filter had.
 *
 * <p>The rules distribute over a union of sets. So {@link Destination} may follow a refusal through the commands that
 * were under way in a second instance, and {@link #absorb} that one afterwards. Confined to one thread.
 */
final class LeftOutKeys {
    /** What is unknown of a key. A command that replaces only the value cures the first. */
    private enum Loss {
        VALUE,
        VALUE_AND_EXPIRY
    }

    private final Progress progress;
    private final Map<KeyName, Loss> losses = new HashMap<>();

    /** Each key is reported when it is left out. */
    LeftOutKeys(Progress progress) {
        this.progress = progress;
    }

    boolean isEmpty() {
        return losses.isEmpty();
    }

    Set<KeyName> names() {
        return losses.keySet();
    }

    void add(KeyName name, String reason) {
        add(name, Loss.VALUE_AND_EXPIRY, reason);
    }

    private void add(KeyName name, Loss loss, String reason) {
        if (losses.putIfAbsent(name, loss) == null) {
            progress.leaveOut(name, reason);
        } else if (loss == Loss.VALUE_AND_EXPIRY) {
            loseExpiry(name);
        }
    }

    void loseExpiry(KeyName name) {
        losses.replace(name, Loss.VALUE_AND_EXPIRY);
    }

    /** Takes over the keys of another instance, which is empty afterwards. */
    void absorb(LeftOutKeys other) {
        other.losses.forEach((name, loss) -> losses.merge(name, loss, (a, b) -> a == b ? a : Loss.VALUE_AND_EXPIRY));
        other.losses.clear();
    }

    /**
     * Follows a command that the source has run.
     *
     * @return null if the command gives the right result here. Otherwise the keys to delete in its place
     */
    @Nullable
    List<KeyName> follow(long database, List<byte[]> words) {
        if (losses.isEmpty()) {
            return null;
        }
        KeyFlow flow = new KeyFlow(database, words);
        KeyName cause = cause(flow);
        if (cause != null) {
            return spoil(flow, cause);
        }
        flow.uses().forEach(use -> losses.remove(use.name()));
        switch (flow.command()) {
            case "FLUSHALL" -> losses.clear();
            case "FLUSHDB" -> losses.keySet().removeIf(name -> name.database() == database);
            case "SWAPDB" -> swap(Words.number(words, 1), Words.number(words, 2));
            default -> {}
        }
        return null;
    }

    /** A key that is left out, and on which the result of a command depends. */
    private @Nullable KeyName cause(KeyFlow flow) {
        for (Use use : flow.uses()) {
            Loss loss = losses.get(use.name());
            boolean depends = switch (use.role()) {
                case READS, CHANGES -> loss != null;
                case SETS_VALUE -> loss == Loss.VALUE_AND_EXPIRY;
                case OVERWRITES, DELETES -> false;
            };
            if (depends) {
                return use.name();
            }
        }
        return flow.hasPatterns()
                ? losses.keySet().stream().filter(flow::mayRead).findAny().orElse(null)
                : null;
    }

    private List<KeyName> spoil(KeyFlow flow, KeyName cause) {
        List<KeyName> stale = new ArrayList<>();
        for (Use use : flow.writes()) {
            boolean isPresent = !losses.containsKey(use.name());
            if (use.role() == Role.DELETES) {
                losses.remove(use.name());
            } else if (isPresent) {
                add(use.name(), flow.command() + " has used " + cause + ", which is left out");
            } else if (flow.mayGiveExpiry()) {
                loseExpiry(use.name());
            }
            if (isPresent) {
                stale.add(use.name());
            }
        }
        return stale;
    }

    /**
     * Follows a command that the source has run and that has failed here. The caller deletes the keys, and tells of
     * those that had an expiry by {@link #loseExpiry}.
     */
    void refuse(long database, List<byte[]> words, String reason) {
        KeyFlow flow = new KeyFlow(database, words);
        List<Use> written = flow.writes();
        if (written.isEmpty()) {
            progress.leaveOut(Words.subject(words), database, reason);
        }
        for (Use use : written) {
            // A key that the command should have deleted is stale, unless it is missing here anyway.
            if (use.role() == Role.DELETES
                    && (reason.endsWith("no such key") || use.name().isTooLong())) {
                losses.remove(use.name());
            } else {
                add(use.name(), flow.mayGiveExpiry() ? Loss.VALUE_AND_EXPIRY : Loss.VALUE, reason);
            }
        }
    }

    private void swap(long one, long other) {
        Map<KeyName, Loss> before = new HashMap<>(losses);
        losses.keySet().removeIf(name -> name.database() == one || name.database() == other);
        before.forEach((name, loss) -> {
            if (name.database() == one || name.database() == other) {
                add(new KeyName(one + other - name.database(), name.key()), loss, "SWAPDB has moved " + name);
            }
        });
    }
}
