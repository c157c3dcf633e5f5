package io.ringtail.server.cache;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.Chore;
import io.ringtail.server.loop.TroubleLog;
import io.ringtail.server.session.Parts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/** Evicts the keys of least worth from one cache, while a walk offers them. Confined to the evictor's thread. */
final class Sweep {
    private static final TroubleLog TROUBLES = new TroubleLog(LoggerFactory.getLogger(Sweep.class));
    /** Deletions that are under way at a time, and the bytes of their names. */
    private static final int BATCH_KEYS = 512;
    private static final int BATCH_BYTES = 1 << 20;
    /** A cache that has outgrown its goal so many times gets larger batches, which make clients wait. */
    private static final double BEHIND = 1.5;
    private static final int BATCH_KEYS_BEHIND = 8192;

    private final Measurement cache;
    private final String trouble;
    private final Eviction eviction;
    private final CacheUse use;
    private final OwnCommands commands;
    private final LongAdder evicted;
    private final Chore chore;
    private final long seed = ThreadLocalRandom.current().nextLong();
    private final List<Candidate> batch = new ArrayList<>();
    private int batchBytes;
    private long goalBytes;
    private long cutoff;
    private boolean isBehind;

    Sweep(Measurement cache, CacheUse use, OwnCommands commands, LongAdder evicted, Chore chore) {
        this.cache = cache;
        this.trouble = "cannot evict from keyspace '" + cache.keyspace.prefix() + "'";
        this.eviction = cache.keyspace.eviction();
        this.use = use;
        this.commands = commands;
        this.evicted = evicted;
        this.chore = chore;
    }

    /** Decides which keys have to go so that about so many bytes are left. */
    void aimAt(long bytes) {
        goalBytes = bytes;
        isBehind = cache.bytes > BEHIND * bytes;
        if (eviction.policy().goesByUse()) {
            cache.sample().forEach(use::addOwnUse);
            use.addUseElsewhere(cache.sample());
        }
        cutoff = cache.cutoff(cache.bytes - goalBytes, this::worth);
    }

    boolean isBehind() {
        return isBehind;
    }

    private long worth(Candidate candidate) {
        return candidate.worth(eviction.policy(), seed);
    }

    void offer(Key key, Record record, long bytes) {
        if (cache.bytes <= goalBytes || !eviction.mayEvict(record.expireAtMillis())) {
            return;
        }
        Candidate candidate = new Candidate(key, record, bytes);
        if (worth(candidate) <= cutoff && eviction.policy().goesByUse()) {
            use.addOwnUse(candidate);
        }
        if (worth(candidate) <= cutoff) {
            candidate.name = key.userKey();
            batch.add(candidate);
            batchBytes += candidate.name.length;
            if (batch.size() == (isBehind ? BATCH_KEYS_BEHIND : BATCH_KEYS) || batchBytes >= BATCH_BYTES) {
                flush();
            }
        }
    }

    /** Evicts the keys that were chosen, and waits for that. */
    void flush() {
        if (eviction.policy().goesByUse() && !batch.isEmpty()) {
            use.addUseElsewhere(batch);
        }
        batch.sort(Comparator.comparingLong(this::worth));
        List<CompletableFuture<byte[]>> replies = new ArrayList<>();
        long leftBytes = cache.bytes;
        for (Candidate each : batch) {
            if (leftBytes <= goalBytes || worth(each) > cutoff) {
                break;
            }
            leftBytes -= each.bytes;
            replies.add(commands.run(each.database, EvictCommand.request(each)));
        }
        for (int i = 0; i < replies.size(); i++) {
            count(batch.get(i), chore.await(replies.get(i)));
        }
        if (!replies.isEmpty() && replies.stream().noneMatch(reply -> Parts.isError(reply.join()))) {
            TROUBLES.isOver(trouble);
        }
        batch.clear();
        batchBytes = 0;
    }

    private void count(Candidate candidate, byte[] reply) {
        if (Parts.isError(reply)) {
            // It may be gone all the same. The next round will know.
            goalBytes += candidate.bytes;
            TROUBLES.warn(trouble, new String(reply, 1, reply.length - 1, StandardCharsets.UTF_8).strip());
        } else if (reply[1] == '1') {
            cache.bytes -= candidate.bytes;
            evicted.increment();
        }
    }
}
