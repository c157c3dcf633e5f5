package io.ringtail.server.job.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.session.Caller;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Jobs that never run, and damage for the messages that carry jobs. */
final class TestJobs {

    private static final Command EXEC =
            new CommandTable().add("exec", 1, _ -> {}).flags(CommandFlag.RUNS_QUEUE);
    private static final byte[] TELLING_BYTES = "\0\1\2\3\177\200\377\r\n$*%-019".getBytes(ISO_8859_1);

    private TestJobs() {}

    static JobBatch batch(int jobCount) {
        return batch(jobCount, Origin.CLIENT, EXEC);
    }

    static JobBatch batch(int jobCount, Origin origin, Command command) {
        Caller caller = Caller.elsewhere("test", null, 0, 2);
        List<Job> jobs = Stream.generate(() -> Job.of(origin, caller, command, Job.EXEC, null))
                .limit(jobCount)
                .toList();
        return new JobBatch(0, new JobBatch.Client(null, null, new Acceptances(), null), jobs, _ -> {});
    }

    static String reply(Job job) {
        return new String(job.replyArray(), job.replyOffset(), job.replySize(), ISO_8859_1);
    }

    /** A copy that is cut, extended, or has some other bytes from {@code offset} on. */
    static byte[] damaged(byte[] message, int offset, SplittableRandom random) {
        int size = random.nextInt(5) == 0 ? random.nextInt(offset + 1, message.length + 4) : message.length;
        byte[] copy = Arrays.copyOf(message, size);
        for (int left = random.nextInt(1, 3); left > 0; left--) {
            copy[random.nextInt(offset, size)] = random.nextBoolean()
                    ? TELLING_BYTES[random.nextInt(TELLING_BYTES.length)]
                    : (byte) random.nextInt(256);
        }
        return copy;
    }
}
