package io.ringtail.server.job.transaction;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Places the commands that have a {@link Concern}, here called steps, before or after a transaction's one commit. The
 * result is that of running all commands in their order. Steps keep their order among themselves, and as few as
 * possible go first, because a commit that fails cannot undo them.
 *
 * <p>A step cannot be placed if it conflicts with commands on data on both of its sides. Two commits would keep the
 * order, but other clients or a crash could then find half of the writes. So such a transaction is refused.
 *
 * <p>Made for one transaction; confined to its event loop.
 */
public final class StepOrder {
    /** Bounds the work for each command. Beyond so many prefixes, steps count as using all keys. */
    private static final int PREFIXES_MAX = 64;

    public sealed interface Outcome {}

    /** @param early the steps that run before the commit */
    public record Placed(List<Step> early) implements Outcome {}

    public record Refused(String reason) implements Outcome {}

    /** A queued command, with the database and the protocol that the commands before it have chosen. */
    public record Step(int index, int database, int protocolVersion) {}

    private final QueuedTransaction queued;
    private final int[] databases;
    private final List<Step> steps = new ArrayList<>();
    private final Map<Concern, Conflicts> known = new HashMap<>();
    private int knownPrefixCount;
    /** Of the definitions so far. A later step may name an index or a feed that the transaction makes. */
    private final Set<String> definedPrefixes = new TreeSet<>();

    private final Set<String> definedNames = new HashSet<>();

    public StepOrder(QueuedTransaction queued, Caller caller, int databaseCount) {
        this.queued = queued;
        databases = new int[queued.count()];
        int database = caller.database();
        int protocolVersion = caller.protocolVersion();
        for (int i = 0; i < queued.count(); i++) {
            Command command = queued.command(i);
            Request request = queued.request(i);
            databases[i] = database;
            if (command.concern() != null) {
                steps.add(new Step(i, database, protocolVersion));
            } else if (command.fullName().equals("hello") && request.count() > 1) {
                long asked = Numbers.longOr(request, 1, 0);
                protocolVersion = asked == 2 || asked == 3 ? (int) asked : protocolVersion;
            }
            database = NamedDatabases.after(command.name(), request, database, databaseCount);
        }
    }

    /** Whether a step precedes a command on data. Otherwise all steps follow the commit, whatever they concern. */
    public boolean hasChoice() {
        return stepsBeforeData().findAny().isPresent();
    }

    /** Completes when this node knows what the steps concern. It may have missed a change of the indexes. */
    public CompletableFuture<?> whenCurrent(Execution execution) {
        return CompletableFuture.allOf(stepsBeforeData()
                .map(step ->
                        finderOf(step.index()).whenCurrent(queued.request(step.index()), step.database(), execution))
                .toArray(CompletableFuture[]::new));
    }

    private Stream<Step> stepsBeforeData() {
        int lastOnData = queued.deferred().previousClearBit(queued.count() - 1);
        return steps.stream().takeWhile(step -> step.index() < lastOnData);
    }

    private Concern.Finder finderOf(int index) {
        return Objects.requireNonNull(queued.command(index).concern());
    }

    public Outcome place() {
        int earlyCount = 0;
        // Why the steps so far cannot go first.
        String obstacle = null;
        for (int i = 0; i < steps.size(); i++) {
            int index = steps.get(i).index();
            Conflicts conflicts = known.computeIfAbsent(concernOf(index, earlyCount == 0), this::findConflicts);
            if (conflicts.first() < index) {
                obstacle = name(index) + " cannot run between " + name(conflicts.first()) + " and ";
            } else if (hasEffect(queued.command(index)) && !queued.watched().isEmpty()) {
                obstacle = name(index) + " cannot run between 'watch' and ";
            }
            if (obstacle != null && conflicts.lastBinding() > index) {
                return new Refused(obstacle + name(conflicts.lastBinding()) + " in a transaction; send it by itself");
            }
            if (obstacle == null && conflicts.last() > index) {
                earlyCount = i + 1;
            }
        }
        return new Placed(steps.subList(0, earlyCount));
    }

    /** Whether a transaction that {@code WATCH} aborts must not have run it. */
    private static boolean hasEffect(Command step) {
        return step.has(CommandFlag.DEFINES)
                || step.fullName().equals("script|flush")
                || step.fullName().equals("ft.cursor");
    }

    /** The name of an index, an alias or a feed is one of the first two arguments. */
    private static List<String> namesIn(Request request) {
        return IntStream.range(1, Math.min(3, request.count()))
                .mapToObj(i -> Topic.text(request.bytes(i)))
                .toList();
    }

    private String name(int index) {
        return "'" + queued.command(index).fullName() + "'";
    }

    /** @param areFunctionsAsNow whether no earlier step has gone before the commit */
    private Concern concernOf(int index, boolean areFunctionsAsNow) {
        Command command = queued.command(index);
        Concern own = finderOf(index).find(queued.request(index), databases[index]);
        if (knownPrefixCount + definedPrefixes.size() + own.prefixes().size() > PREFIXES_MAX) {
            knownPrefixCount = PREFIXES_MAX + 1;
            return new Concern(own.subject(), own.database(), Concern.ALL_KEYS);
        }
        if (own.subject() == Concern.Subject.FUNCTIONS && areFunctionsAsNow) {
            return own;
        }
        List<String> names = namesIn(queued.request(index));
        Set<String> prefixes = new TreeSet<>(own.prefixes());
        if (names.stream().anyMatch(definedNames::contains)) {
            prefixes.addAll(definedPrefixes);
        }
        if (command.has(CommandFlag.DEFINES) && command.has(CommandFlag.USES_DATABASE)) {
            definedPrefixes.addAll(own.prefixes());
            definedNames.addAll(names);
        }
        return new Concern(own.subject(), own.database(), List.copyOf(prefixes));
    }

    private Conflicts findConflicts(Concern concern) {
        knownPrefixCount += concern.prefixes().size();
        return Conflicts.find(concern, queued, databases);
    }
}
