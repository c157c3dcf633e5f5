package io.ringtail.server.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.RealRedis;
import io.ringtail.server.old.SoakEpisodes.SoakEpisode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets a cluster of processes grow old beside a real Redis that gets the same commands. No key may come back, and none
 * may be lost. Settings shorten the time in which deletions settle from half an hour to seconds.
 *
 * <p>{@code ./ringtail test --long} plays four episodes. {@code ./ringtail soak old MINUTES} plays all episodes in
 * random order, again and again, and each at least once. A failed run keeps its directory, with the logs and the last
 * steps.
 */
final class OldSoakTest {
    private static final int MINUTES = Integer.getInteger("ringtail.soak.minutes", 0);
    private static final int NODES = Integer.getInteger("ringtail.soak.nodes", 3);
    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());

    private final SoakJournal journal = new SoakJournal();
    private final Random random = new Random(SEED);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void nothingComesBackAndNothingIsLost() throws Exception {
        assertThat(NODES).as("nodes").isBetween(1, SoakCluster.MACHINES - 2);
        journal.announce("soak old: --nodes " + NODES + " -Dringtail.seed=" + SEED + " in " + directory);
        try (RealRedis redis = startRedis();
                SoakConnection reference = new SoakConnection(redis.port());
                SoakCluster cluster = new SoakCluster(directory, journal)) {
            TwinClient client = new TwinClient(cluster, reference, journal);
            live(new SoakEpisodes(directory, cluster, client, journal, random));
            journal.announce(client.toString());
            client.assertMostlyServed();
            assertAllReached(client);
        } finally {
            System.out.println("states reached: " + journal);
            journal.writeSteps(directory.resolve("steps.log"));
        }
    }

    private RealRedis startRedis() throws IOException, InterruptedException {
        String newer = System.getenv().getOrDefault("RINGTAIL_REDIS_8_8", "");
        return newer.isEmpty() ? RealRedis.start(directory) : RealRedis.start(directory, Path.of(newer));
    }

    private void live(SoakEpisodes episodes) throws IOException {
        episodes.begin(NODES);
        long endNanos = System.nanoTime() + Duration.ofMinutes(MINUTES).toNanos();
        Collection<SoakEpisode> first =
                MINUTES == 0 ? EnumSet.range(SoakEpisode.SECOND_LIFE, SoakEpisode.BACKUP) : shuffled();
        for (SoakEpisode episode : first) {
            episodes.play(episode);
        }
        Deque<SoakEpisode> next = new ArrayDeque<>();
        while (System.nanoTime() - endNanos < 0) {
            if (next.isEmpty()) {
                next.addAll(shuffled());
            }
            episodes.play(next.remove());
        }
    }

    private List<SoakEpisode> shuffled() {
        List<SoakEpisode> all = new ArrayList<>(List.of(SoakEpisode.values()));
        Collections.shuffle(all, random);
        return all;
    }

    private void assertAllReached(TwinClient client) {
        Set<SoakState> states = MINUTES == 0
                ? EnumSet.range(SoakState.REUSED_AFTER_DELETION, SoakState.BACKUP_RESTORED)
                : EnumSet.allOf(SoakState.class);
        if (!client.hasFieldExpiry()) {
            journal.announce("this Redis lets no fields expire; RINGTAIL_REDIS_8_8 names one that does");
            states.remove(SoakState.COUNTER_REUSED_AFTER_EXPIRY);
        }
        journal.assertReached(states);
        journal.assertReached(List.of(SoakType.values()));
        journal.assertReached(List.of(SoakSize.values()));
    }
}
