package io.ringtail.server.health;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Survey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of the other members. A probe never waits for them: it gets the last answers, and has the members asked
 * again. Gossip tells of full disks, and stands in for a member that has not answered or is too old to.
 *
 * <p>Guarded by the {@link Health} that makes it.
 */
final class OtherMembers {
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Longer than the usual time between two probes. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Answers(Map<Long, byte[]> byMember, long askedNanos) {}

    private final ClusterNode node;
    private final Survey survey;
    private volatile Answers answers = new Answers(Map.of(), System.nanoTime() - VALID_NANOS);
    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    /** @param own what this node answers when another asks */
    OtherMembers(ClusterNode node, Survey survey, Supplier<Condition> own) {
        this.node = node;
        this.survey = survey;
        survey.answer(Survey.Subject.CONDITION, _ -> own.get().name().getBytes(US_ASCII));
    }

    /** Of the members that this node reaches. */
    List<Condition> conditions() {
        long nowNanos = System.nanoTime();
        Answers last = answers;
        if (asking.isDone() && nowNanos - last.askedNanos >= ASK_NANOS) {
            asking = survey.ask(Survey.Subject.CONDITION, new byte[0])
                    .thenAccept(byMember -> answers = new Answers(byMember, nowNanos));
        }
        Map<Long, byte[]> valid = nowNanos - last.askedNanos < VALID_NANOS ? last.byMember : Map.of();
        Set<Long> refusing = ClusterView.refusingWrites(node);
        return node.ring().topology().members().stream()
                .map(Member::id)
                .filter(id -> id != node.selfId() && Health.reaches(node, id))
                .map(id -> condition(valid.get(id), refusing.contains(id)))
                .toList();
    }

    private static Condition condition(byte @Nullable [] answer, boolean refusesWrites) {
        String name = answer == null ? "" : new String(answer, US_ASCII);
        Condition told = Stream.of(Condition.values())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(Condition.READY);
        return refusesWrites && told.serves() ? Condition.REFUSING_WRITES : told;
    }
}
