package io.ringtail.server.status;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.server.command.service.LastBackup;
import io.ringtail.server.command.service.Survey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members for their {@link LastBackup}. The tool tells only the nodes that it reaches, and a node may
 * have been down then, or have joined since. Safe for concurrent use.
 */
final class BackupNews {
    private static final Logger LOG = LoggerFactory.getLogger(BackupNews.class);

    /** Between questions. While no member answers, the node asks each second. */
    private static final int PERIOD_SECONDS = 10;

    private final ClusterNode node;
    private final Survey survey;
    private final LastBackup last;
    private final AtomicInteger secondsLeft = new AtomicInteger();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    BackupNews(ClusterNode node, Survey survey, LastBackup last) {
        this.node = node;
        this.survey = survey;
        this.last = last;
        survey.answer(
                Survey.Subject.LAST_BACKUP,
                _ -> ByteBuffer.allocate(Long.BYTES).putLong(last.millis()).array());
    }

    /** Does not block. */
    void everySecond() {
        if (secondsLeft.decrementAndGet() <= 0 && node.isMember()) {
            secondsLeft.set(PERIOD_SECONDS);
            Loop loop = node.dataLoops().getFirst().loop();
            var _ = survey.ask(Survey.Subject.LAST_BACKUP, new byte[0]).thenAccept(answers -> {
                if (answers.isEmpty()) {
                    secondsLeft.set(0);
                } else {
                    // If the threads are too busy, the next question brings the same answers.
                    loop.execute(() -> loop.offload(() -> note(answers.values())));
                }
            });
        }
    }

    private void note(Collection<byte[]> answers) {
        try {
            for (byte[] answer : answers) {
                if (answer.length == Long.BYTES) {
                    var _ = last.note(ByteBuffer.wrap(answer).getLong());
                }
            }
            hasWarned.set(false);
        } catch (IOException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn("the time of the last backup is not stored yet: {}", e.getMessage());
            }
        }
    }
}
