package io.ringtail.cluster.sync;

import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampQuery;
import io.ringtail.cluster.stamp.StampReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A leader asks its followers for their stamps, in a term that is established. If a majority has nothing that the
 * leader lacks, the leader has every committed entry, and trusts its store for the slot. Confined to its loop.
 */
public final class TrustPoll {

    /** How long a new leader waits for a slow follower before it serves. */
    private static final long PATIENCE_MILLIS = 100;

    private static final class Question {
        final SlotStamp stamp;
        final long base;
        final long term;
        int lacking;

        Question(SlotStamp stamp, long term, int lacking) {
            this.stamp = stamp;
            this.base = stamp.base();
            this.term = term;
            this.lacking = lacking;
        }
    }

    private final ShardLoop at;
    private final Shards shards;
    private final Map<Long, List<Question>> byFollower = new TreeMap<>();
    private int untrusted;
    private int unanswered;
    private @Nullable Runnable ended;

    public TrustPoll(ShardLoop at, Shards shards) {
        this.at = at;
        this.shards = shards;
    }

    /** All slots of a shard that this node has just won. */
    public void add(Shard shard, long term) {
        int firstSlot = shards.firstSlot(shard);
        List<SlotStamp> inSync = new ArrayList<>();
        for (int slot = firstSlot; slot < firstSlot + shards.slotsEach(); slot++) {
            SlotStamp stamp = shards.stamp(shard.id, slot);
            if (stamp != null && stamp.readableCount() != SlotStamp.NOT_IN_SYNC) {
                inSync.add(stamp);
            }
        }
        add(shard, inSync, term);
    }

    void add(Shard shard, List<SlotStamp> stamps, long term) {
        if (stamps.isEmpty()) {
            return;
        }
        Council council = Objects.requireNonNull(shards.council(shard.id));
        List<Question> questions = new ArrayList<>(stamps.size());
        for (SlotStamp stamp : stamps) {
            Question question = new Question(stamp, term, council.majority() - 1);
            questions.add(question);
            if (question.lacking == 0) {
                stamp.trust(question.base, term);
            } else {
                untrusted++;
            }
        }
        for (Long member : council.members()) {
            if (member != at.node.selfId) {
                byFollower.computeIfAbsent(member, _ -> new ArrayList<>()).addAll(questions);
            }
        }
    }

    /** @param then runs when all slots are trusted, or nothing more is waited for; possibly within this call */
    public void begin(Runnable then) {
        ended = then;
        byFollower.forEach((member, questions) -> {
            List<SlotStamp> stamps = questions.stream().map(each -> each.stamp).toList();
            boolean isAsked = at.speaksWith(member)
                    && StampQuery.ask(at.calls, member, shards.stamps, stamps, answer -> count(questions, answer));
            unanswered += isAsked ? 1 : 0;
        });
        if (unanswered == 0) {
            end();
        } else {
            at.later(PATIENCE_MILLIS, this::end);
        }
    }

    private void count(List<Question> questions, StampQuery.@Nullable Answer answer) {
        for (int i = 0; answer != null && i < questions.size(); i++) {
            Question question = questions.get(i);
            StampReport report = answer.reports().get(i);
            if (report.base() != question.base || !question.stamp.isConfirmedBy(report, question.term)) {
                boolean ignored = question.stamp.heard(report);
            } else if (--question.lacking == 0) {
                question.stamp.trust(question.base, question.term);
                untrusted--;
            }
        }
        if (--unanswered == 0 || untrusted == 0) {
            end();
        }
    }

    private void end() {
        Runnable then = ended;
        ended = null;
        if (then != null) {
            then.run();
        }
    }
}
