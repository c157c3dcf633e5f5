package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.Plan;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Finds the keys whose locks and records the first job of a group borrows for the jobs behind it. */
final class FollowerKeys {
    /** A job with more keys gains little from a shared round trip. */
    private static final int JOB_KEYS_MAX = 16;

    private static final int KEYS_MAX = 256;

    private FollowerKeys() {}

    /**
     * Copies of the keys and named elements of each expected follower.
     *
     * @param plan is overwritten
     */
    static List<List<Key>> of(Job first, Followers followers, Plan plan, Fetcher fetcher) {
        if (Plan.clears(first) || first.findings().has(Finding.BLIND)) {
            return List.of();
        }
        List<List<Key>> byJob = new ArrayList<>();
        int count = 0;
        for (Job job : followers.expected()) {
            if (Plan.clears(job) || !planSmall(job, plan, fetcher) || count + plan.size() > KEYS_MAX) {
                break;
            }
            count += plan.size();
            List<Key> keys = new ArrayList<>(plan.size());
            for (Key key : plan) {
                keys.add(new Key().setEncoded(key.bytes(), 0, key.size()));
            }
            byJob.add(keys);
        }
        return byJob;
    }

    /** Puts the records of a job into the plan. Returns whether they are few, and none seems large. */
    private static boolean planSmall(Job job, Plan plan, Fetcher fetcher) {
        try {
            return plan.keysOf(job).size() <= JOB_KEYS_MAX
                    && !plan.any(fetcher::holdsLargeValue)
                    && plan.recordsOf(job).size() <= JOB_KEYS_MAX;
        } catch (QuorumException | CommandException | UncheckedIOException e) {
            // The job meets this again when it is the first.
            return false;
        }
    }
}
