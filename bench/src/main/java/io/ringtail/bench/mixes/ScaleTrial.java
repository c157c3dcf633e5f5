package io.ringtail.bench.mixes;

import io.ringtail.bench.load.LoadGenerator;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.mixes.Mix.Operation;
import io.ringtail.bench.mixes.MixClient.Waiting;
import io.ringtail.engine.record.HashSlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** One mix on a cluster of processes, with clients that grow with its nodes. Confined to the driver's thread. */
final class ScaleTrial {
    private static final int FILL_PIPELINE = 16;
    private static final int REPEATS = 3;

    /**
     * For one operation, without the compilers of JVMs.
     *
     * @param cpuMicros of all processes
     * @param compilingShare of the processes' time
     */
    record Cost(double cpuMicros, double busiestCpuMicros, double compilingShare) {}

    private final SystemUnderTest system;
    private final Mix mix;
    private final int clients;
    private final int[] masterPorts;
    private final List<BitSet> slots;
    private final Draws draws = new Draws(1, System::currentTimeMillis);
    private final ErrorTally errors = new ErrorTally();

    /** Fills the system. */
    ScaleTrial(SystemUnderTest system, Mix mix, int clientsEach) throws IOException {
        this.system = system;
        this.mix = mix;
        clients = clientsEach * system.servers().size();
        SlotMap map = SlotMap.of(system.servers().getFirst().request("CLUSTER", "SLOTS"));
        masterPorts =
                map.slots().keySet().stream().mapToInt(SlotMap.Address::port).toArray();
        slots = List.copyOf(map.slots().values());
        for (Operation fill : mix.fills()) {
            for (int master = 0; master < masterPorts.length; master++) {
                BitSet own = slots.get(master);
                Draws fromZero = Draws.from(0);
                LoadGenerator.run(
                        new int[] {masterPorts[master]},
                        new Extent(
                                1,
                                FILL_PIPELINE,
                                Math.ceilDiv((long) fill.count() * own.cardinality(), HashSlot.COUNT),
                                Double.MAX_VALUE),
                        _ -> new MixClient(List.of(fill), FILL_PIPELINE, Waiting.NEVER, fromZero, errors).onlyIn(own));
            }
        }
        errors.requireNone(system.name());
    }

    Cost median(ClientMode mode, int pipeline, double seconds) throws IOException {
        List<Cost> costs = new ArrayList<>();
        for (int i = 0; i < REPEATS; i++) {
            costs.add(run(mode, pipeline, seconds));
        }
        costs.sort(Comparator.comparingDouble(Cost::cpuMicros));
        return costs.get(REPEATS / 2);
    }

    Cost run(ClientMode mode, int pipeline, double seconds) throws IOException {
        Waiting waiting = system.replicasAwaited() > 0 ? Waiting.AFTER_EACH_WRITE : Waiting.NEVER;
        double compilersBefore = system.compilerSeconds();
        List<Double> before = workSeconds();
        long count = LoadGenerator.run(
                        mode == ClientMode.CLUSTER ? masterPorts : system.ports(),
                        new Extent(clients, pipeline, Long.MAX_VALUE, seconds),
                        client -> new MixClient(mix.operations(), pipeline, waiting, draws, errors)
                                .onlyIn(mode == ClientMode.CLUSTER ? slots.get(client % slots.size()) : null))
                .requests();
        errors.requireNone(system.name());
        List<Double> after = workSeconds();
        double[] worked = IntStream.range(0, after.size())
                .mapToDouble(i -> after.get(i) - before.get(i))
                .toArray();
        double sum = DoubleStream.of(worked).sum();
        double compiled = system.compilerSeconds() - compilersBefore;
        return new Cost(
                1e6 * sum / count,
                1e6 * DoubleStream.of(worked).max().orElseThrow() / count,
                compiled / (sum + compiled));
    }

    private List<Double> workSeconds() throws IOException {
        return system.ofEach(server -> server.cpuSeconds() - server.compilerSeconds());
    }
}
