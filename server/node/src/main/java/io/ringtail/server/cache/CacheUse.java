package io.ringtail.server.cache;

import io.ringtail.server.command.service.Survey;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.metrics.RecentUse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What the nodes know together about their caches. Any node may serve the reads of a key, so all are asked before the
 * key is evicted. A read itself sends nothing. Safe for concurrent use; asking blocks.
 */
final class CacheUse {
    private static final int USE_BYTES = Long.BYTES + Short.BYTES;
    private static final int KEYS_MAX = 1 << 14;
    private static final RecentUse.Use UNKNOWN = new RecentUse.Use(-1, 0);

    private final Metrics metrics;
    private final Survey survey;

    CacheUse(Metrics metrics, Survey survey) {
        this.metrics = metrics;
        this.survey = survey;
        survey.answer(Survey.Subject.KEY_USE, this::tellUse);
        survey.answer(Survey.Subject.CACHE_BYTES, prefix -> ByteBuffer.allocate(Long.BYTES)
                .putLong(metrics.cacheBytes.getOrDefault(new String(prefix, StandardCharsets.UTF_8), 0L))
                .array());
    }

    /** The shares of the other nodes. A node that does not answer counts as empty, so that less is evicted. */
    long bytesElsewhere(String prefix) {
        return survey.ask(Survey.Subject.CACHE_BYTES, prefix.getBytes(StandardCharsets.UTF_8)).join().values().stream()
                .filter(answer -> answer.length == Long.BYTES)
                .mapToLong(answer -> ByteBuffer.wrap(answer).getLong())
                .sum();
    }

    void addOwnUse(Candidate candidate) {
        RecentUse.Use use = find(candidate.hash);
        if (use.idleMillis() >= 0) {
            candidate.used(System.currentTimeMillis() - use.idleMillis(), use.count());
        }
    }

    void addUseElsewhere(List<Candidate> candidates) {
        ByteBuffer hashes = ByteBuffer.allocate(candidates.size() * Long.BYTES);
        candidates.forEach(candidate -> hashes.putLong(candidate.hash));
        long nowMillis = System.currentTimeMillis();
        for (byte[] answer : survey.ask(Survey.Subject.KEY_USE, hashes.array()).join().values()) {
            ByteBuffer uses = ByteBuffer.wrap(answer);
            for (int i = 0; i < candidates.size() && uses.remaining() >= USE_BYTES; i++) {
                long idleMillis = uses.getLong();
                int count = Short.toUnsignedInt(uses.getShort());
                if (idleMillis >= 0) {
                    candidates.get(i).used(nowMillis - idleMillis, count);
                }
            }
        }
    }

    private byte[] tellUse(byte[] question) {
        ByteBuffer hashes = ByteBuffer.wrap(question);
        ByteBuffer uses = ByteBuffer.allocate(Math.min(KEYS_MAX, question.length / Long.BYTES) * USE_BYTES);
        while (uses.hasRemaining()) {
            RecentUse.Use use = find(hashes.getLong());
            uses.putLong(use.idleMillis()).putShort((short) use.count());
        }
        return uses.array();
    }

    private RecentUse.Use find(long hash) {
        RecentUse table = metrics.recentUse;
        RecentUse.Use use = table == null ? null : table.find(hash, System.nanoTime());
        return use == null ? UNKNOWN : use;
    }
}
