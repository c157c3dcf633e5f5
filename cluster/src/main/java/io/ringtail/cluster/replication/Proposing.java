package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What the {@link Proposal}s of one loop share. Confined to the loop. */
final class Proposing {
    final ShardLoop at;
    final EntryLog log;
    final Follower follower;
    final HintSink hints;
    final LongPredicate isDown;
    final Abridging abridging;
    final Forgetting forgetting;

    /** A scratch object, which no step keeps. */
    final MessageWriter answer = new MessageWriter();

    /** Written on the loop alone, with plain stores. */
    long pendingEntries;

    private final Map<Council, SecondReplica> seconds = new HashMap<>();

    private @Nullable Shards shardsOfSeconds;

    Proposing(ShardLoop at, EntryLog log, Follower follower, HintSink hints, LongPredicate isDown) {
        this.at = at;
        this.log = log;
        this.follower = follower;
        this.hints = hints;
        this.isDown = isDown;
        abridging = new Abridging(at);
        forgetting = new Forgetting(at);
    }

    SecondReplica secondOf(Shards shards, Council trio) {
        if (shards != shardsOfSeconds) {
            shardsOfSeconds = shards;
            seconds.clear();
        }
        return seconds.computeIfAbsent(trio, _ -> new SecondReplica());
    }
}
