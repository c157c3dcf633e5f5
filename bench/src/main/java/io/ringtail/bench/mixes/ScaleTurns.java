package io.ringtail.bench.mixes;

import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Clusters of several sizes that are measured in turns, so that a slow minute of the machine meets all of them. Only
 * one runs at a time. Confined to one thread.
 */
final class ScaleTurns implements Closeable {
    /** A cluster that was stopped has to find its leaders again. It gets the time of so many rows for that. */
    private static final int SETTLING_ROWS = 4;

    /** What each cluster is given to do. */
    record Load(
            List<String> mixes,
            List<ClientMode> modes,
            List<Integer> pipelines,
            int keysEach,
            int clientsEach,
            int driversMax) {
        int rowCount() {
            return mixes.size() * modes.size() * pipelines.size();
        }
    }

    /** @param trials one for each mix */
    private record Entrant(SystemUnderTest system, List<ScaleTrial> trials) {}

    private final String name;
    private final Load load;
    private final List<Entrant> entrants = new ArrayList<>();

    ScaleTurns(String name, Load load) {
        this.name = name;
        this.load = load;
    }

    /** Takes a running cluster over, fills it and stops it. */
    void add(SystemUnderTest system) throws IOException {
        List<ScaleTrial> trials = new ArrayList<>();
        entrants.add(new Entrant(system, trials));
        for (String mix : load.mixes) {
            Mix filling = Mix.withFills(mix, load.keysEach * system.servers().size());
            trials.add(new ScaleTrial(system, filling, load.clientsEach, load.driversMax));
        }
        system.pause();
    }

    /** All rows take part, so that none is measured on colder code than another. */
    void warmUp(double secondsPerNode) throws IOException {
        for (int half = 0; half < 2 && secondsPerNode > 0; half++) {
            for (Entrant entrant : entrants) {
                double seconds = secondsPerNode * entrant.system.servers().size() / 2;
                List<ScaleRow> ignored = turn(entrant, seconds / (load.rowCount() + SETTLING_ROWS));
            }
        }
    }

    /** Returns the median of each row. */
    List<ScaleRow> measure(int roundCount, double secondsEach) throws IOException {
        List<List<ScaleRow>> rounds = new ArrayList<>();
        for (int round = 0; round < roundCount; round++) {
            rounds.add(new ArrayList<>());
            for (Entrant entrant : entrants) {
                rounds.getLast().addAll(turn(entrant, secondsEach));
            }
        }
        return ScaleRow.medians(rounds);
    }

    /** {@link ScaleTrial#growthOfLoadByDeath} under the first mix. It has to be the last turn of that cluster. */
    double growthOfLoadByDeath(int index, double seconds) throws IOException {
        Entrant entrant = entrants.get(index);
        wake(entrant, seconds);
        double growth = entrant.trials.getFirst().growthOfLoadByDeath(seconds);
        for (ServerUnderTest server : entrant.system.servers()) {
            server.kill();
        }
        return growth;
    }

    private void wake(Entrant entrant, double secondsEach) throws IOException {
        entrant.system.resume();
        ScaleTrial.Cost ignored = entrant.trials.getFirst().run(load.modes.getFirst(), 1, SETTLING_ROWS * secondsEach);
    }

    private List<ScaleRow> turn(Entrant entrant, double secondsEach) throws IOException {
        wake(entrant, secondsEach);
        List<ScaleRow> rows = new ArrayList<>();
        for (int mix = 0; mix < load.mixes.size(); mix++) {
            ScaleTrial trial = entrant.trials.get(mix);
            for (ClientMode mode : load.modes) {
                for (int pipeline : load.pipelines) {
                    ScaleTrial.Cost cost = trial.run(mode, pipeline, secondsEach);
                    rows.add(new ScaleRow(name, load.mixes.get(mix), mode, pipeline, trial.nodeCount(), cost));
                }
            }
        }
        entrant.system.pause();
        return rows;
    }

    @Override
    public void close() throws IOException {
        if (!entrants.isEmpty()) {
            try (SystemUnderTest _ = entrants.removeLast().system) {
                close();
            }
        }
    }
}
