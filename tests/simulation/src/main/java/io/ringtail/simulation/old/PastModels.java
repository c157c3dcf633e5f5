package io.ringtail.simulation.old;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.backup.RestoredNode;
import io.ringtail.simulation.backup.SimulatedBackups;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Backs an old run up, and proves {@value #CHECKER}: a restored moment has all keys as they were before or after a
 * transaction that ran at that moment. Confined to the world's thread.
 */
final class PastModels {
    static final String CHECKER = "RestoresAreWhole";

    /** An edit that took effect at some time in a span. Both ends are inclusive. */
    private record Step(long fromMillis, long throughMillis, KeyModel before, KeyModel after) {}

    private final SimulatedBackups backups;
    private final Journal journal;
    private final List<String> keys;
    private final List<Step> steps = new ArrayList<>();

    /** Takes the first backup. */
    PastModels(SimulatedWorld world, AgingCluster cluster, Journal journal, List<String> keys, Set<Flaw> flaws)
            throws IOException {
        this.journal = journal;
        this.keys = keys;
        backups = new SimulatedBackups(
                world, index -> cluster.indexes().contains(index) ? cluster.node(index) : null, flaws);
        backups.take();
        journal.note("a backup is taken");
    }

    void add(long fromMillis, long throughMillis, KeyModel before, KeyModel after) {
        steps.add(new Step(fromMillis, throughMillis, before, after));
    }

    /** Extends the backup up to now, and restores some of the moments at which edits ran. */
    void restoreSome(RandomGenerator random, int count) throws IOException {
        backups.take();
        // The last millisecond is left out, because an edit that is no step may have begun in it.
        long fromMillis = steps.isEmpty() ? 0 : steps.getFirst().fromMillis;
        long untilMillis = steps.isEmpty() ? 0 : steps.getLast().throughMillis;
        for (int i = 0; i < Math.min(count, untilMillis - fromMillis); i++) {
            long millis = random.nextLong(fromMillis, untilMillis);
            journal.note("the moment " + (millis - SimulatedClock.WORLD_BEGINS_MILLIS) + " ms is restored");
            try (RestoredNode restored = backups.restore(backups.all().getFirst(), millis)) {
                check(restored, millis);
            }
            journal.reach(Milestone.BACKUP_RESTORED);
        }
    }

    private void check(RestoredNode restored, long millis) {
        List<KeyModel> candidates = steps.stream()
                .filter(step -> step.fromMillis <= millis && millis <= step.throughMillis)
                .flatMap(step -> Stream.of(step.before, step.after))
                .distinct()
                .toList();
        List<String> mistakes = new ArrayList<>();
        String wrongKey = "";
        for (KeyModel candidate : candidates) {
            int known = mistakes.size();
            for (int i = 0; i < keys.size() && mistakes.size() == known; i++) {
                wrongKey = keys.get(i);
                mistakeIn(restored, candidate, wrongKey).ifPresent(mistakes::add);
            }
            if (mistakes.size() == known) {
                return;
            }
        }
        throw new BrokenPromise(CHECKER, wrongKey, "no state of that moment fits: " + String.join(", or ", mistakes));
    }

    /** Reads a key again if it has expired meanwhile. */
    private static Optional<String> mistakeIn(RestoredNode restored, KeyModel model, String key) {
        long nowMillis = restored.nowMillis();
        Optional<String> mistake = model.probes(key, nowMillis).stream()
                .flatMap(probe -> probe.mistakeIn(restored.ask(Requester.words(probe.command()))).stream())
                .findFirst();
        boolean hasExpired = model.expiresBetween(List.of(key), nowMillis + 1, restored.nowMillis());
        return hasExpired ? mistakeIn(restored, model, key) : mistake;
    }
}
