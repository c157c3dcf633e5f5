package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.StrictCommands.Asked;
import io.ringtail.simulation.check.Linearizability;
import io.ringtail.simulation.check.Linearizability.Step;
import io.ringtail.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keys that commands use together, and their history for {@link Linearizability}. Within a pipeline a command follows
 * the earlier commands that share a key with it, and a write also follows the earlier writes of its slots.
 *
 * <p>Confined to the world's thread.
 */
final class Family {
    /** Each write without a reply doubles what the checker may have to try. With so many a family is only read. */
    private static final int UNANSWERED_MAX = 7;

    private static final int STEPS_MAX = 300;

    private record Sent(Step step, Set<String> keys, Set<String> writtenSlots) {
        boolean follows(Sent earlier) {
            return !Collections.disjoint(earlier.keys, keys)
                    || !Collections.disjoint(earlier.writtenSlots, writtenSlots);
        }
    }

    final FamilyCommands commands;

    private final String name;
    private final List<Step> history = new ArrayList<>();
    private final List<Sent> pipeline = new ArrayList<>();
    private int unanswered;

    /** Commands that are under way, and writes of unknown outcome. */
    private int open;

    Family(String name, FamilyCommands commands) {
        this.name = name;
        this.commands = commands;
    }

    boolean isFull() {
        return unanswered >= UNANSWERED_MAX || history.size() >= STEPS_MAX;
    }

    boolean isCrowded() {
        return open >= commands.concurrentMax();
    }

    /** The commands that are added from now on do not follow those before. */
    void beginPipeline() {
        pipeline.clear();
    }

    /** Adds a command to the history. The result is to be sent at once, behind those that were added before. */
    Command add(Asked asked, String node, long nowNanos) {
        Step step = new Step(node + " " + Requests.brief(asked.lines()), asked.meaning(), nowNanos);
        if (asked.writes() && !commands.repliesTellChanges()) {
            step.untelling();
        }
        Set<String> keys = Requests.keys(asked.lines(), name);
        Set<String> writtenSlots =
                asked.writes() ? keys.stream().map(Requests::slotName).collect(Collectors.toSet()) : Set.of();
        Sent sent = new Sent(step, keys, writtenSlots);
        pipeline.stream().filter(sent::follows).forEach(earlier -> step.follows(earlier.step));
        pipeline.add(sent);
        history.add(step);
        open++;
        unanswered += asked.writes() ? 1 : 0;
        return new Command(asked.lines(), result -> {
            if (result.status() == Result.Status.UNKNOWN && asked.writes()) {
                return;
            }
            open--;
            unanswered -= asked.writes() ? 1 : 0;
            if (result.isAnswered()) {
                step.replied(
                        commands.replied(asked, result.text()), result.span().replyNanos());
            } else {
                history.remove(step);
            }
        });
    }

    List<Violation> check() {
        List<Violation> violations = new ArrayList<>(commands.check());
        violations.addAll(Linearizability.check(name, history));
        return violations;
    }
}
