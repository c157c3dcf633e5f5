package io.ringtail.bench.mixes;

import io.ringtail.bench.load.LoadGenerator;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.ScheduledLoad;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.load.Waits;
import io.ringtail.bench.mixes.Mix.Operation;
import io.ringtail.bench.mixes.MixClient.Waiting;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.local.Polling;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * One mix on a cluster of processes, with clients that grow with its nodes. Confined to one thread.
 *
 * <p>The threads that drive the clients grow too. On shared cores, a single thread gets less time with each further
 * node. Requests then wait in that thread, and the nodes of a large cluster get them one by one.
 */
final class ScaleTrial {
    private static final int FILL_PIPELINE = 16;
    private static final int REPEATS = 3;
    private static final long FAILOVER_MILLIS_MAX = 60_000;

    /**
     * For one operation, without the compilers of JVMs.
     *
     * @param cpuMicros of all processes
     * @param compilingShare of the processes' time
     * @param rate operations a second on this machine
     */
    record Cost(double cpuMicros, double busiestCpuMicros, double compilingShare, double rate) {}

    private final SystemUnderTest system;
    private final Mix mix;
    private final int clients;
    private final int drivers;
    private final int[] masterPorts;
    private final List<BitSet> slots;
    private final Draws draws = new Draws(1, System::currentTimeMillis);
    private final ErrorTally errors = new ErrorTally();

    /** Fills the system. */
    ScaleTrial(SystemUnderTest system, Mix mix, int clientsEach, int driversMax) throws IOException {
        drivers = Math.min(driversMax, system.servers().size());
        this.system = system;
        this.mix = mix;
        clients = clientsEach * system.servers().size();
        SlotMap map = map();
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

    int nodeCount() {
        return system.servers().size();
    }

    Cost run(ClientMode mode, int pipeline, double seconds) throws IOException {

        double compilersBefore = system.compilerSeconds();
        List<Double> before = workSeconds();
        long count = drive(mode, pipeline, seconds);
        List<Double> worked = workSince(before);
        double sum = worked.stream().mapToDouble(Double::doubleValue).sum();
        double compiled = system.compilerSeconds() - compilersBefore;
        return new Cost(
                1e6 * sum / count, 1e6 * Collections.max(worked) / count, compiled / (sum + compiled), count / seconds);
    }

    /** Returns the operations of all drivers. */
    private long drive(ClientMode mode, int pipeline, double seconds) throws IOException {
        try (ExecutorService threads = Executors.newFixedThreadPool(drivers)) {
            long count = 0;
            for (Future<Long> ofDriver : threads.invokeAll(IntStream.range(0, drivers)
                    .mapToObj(index -> driver(index, mode, pipeline, seconds))
                    .toList())) {
                count += ofDriver.get();
            }
            return count;
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the load was interrupted", e);
        }
    }

    private Callable<Long> driver(int index, ClientMode mode, int pipeline, double seconds) {
        Waiting waiting = system.replicasAwaited() > 0 ? Waiting.AFTER_EACH_WRITE : Waiting.NEVER;
        int[] ports = mode == ClientMode.CLUSTER ? masterPorts : system.ports();
        int[] nodes = IntStream.range(0, clients)
                .filter(client -> client % drivers == index)
                .map(client -> client % ports.length)
                .toArray();
        Draws ownDraws = new Draws(draws.below(Long.MAX_VALUE), System::currentTimeMillis);
        return () -> {
            ErrorTally ownErrors = new ErrorTally();
            long count = LoadGenerator.run(
                            IntStream.of(nodes).map(node -> ports[node]).toArray(),
                            new Extent(nodes.length, pipeline, Long.MAX_VALUE, seconds),
                            client -> new MixClient(mix.operations(), pipeline, waiting, ownDraws, ownErrors)
                                    .onlyIn(mode == ClientMode.CLUSTER ? slots.get(nodes[client]) : null))
                    .requests();
            ownErrors.requireNone(system.name());
            return count;
        };
    }

    /**
     * Kills the last node. Returns the largest factor by which the CPU time of another has grown, while clients in
     * cluster mode keep a third of their highest rate.
     */
    double growthOfLoadByDeath(double seconds) throws IOException {
        double rate = run(ClientMode.CLUSTER, 1, seconds).rate() / 3;
        List<Double> before = workAt(rate, REPEATS * seconds);
        system.servers().getLast().kill();
        if (!Polling.await(FAILOVER_MILLIS_MAX, () -> map().slots().size() < masterPorts.length)) {
            throw new IOException("the slots of a killed node get no other master");
        }
        // The code that keeps hints has not run yet.
        List<Double> ignored = workAt(rate, REPEATS * seconds);
        List<Double> after = workAt(rate, REPEATS * seconds);
        return IntStream.range(0, after.size() - 1)
                .mapToDouble(node -> after.get(node) / before.get(node))
                .max()
                .orElseThrow();
    }

    /** The CPU seconds of each node. A master gets connections, and so operations, by its share of the slots. */
    private List<Double> workAt(double rate, double seconds) throws IOException {
        List<Map.Entry<SlotMap.Address, BitSet>> masters = map().slots().entrySet().stream()
                .flatMap(master -> Collections.nCopies(
                        Math.round((float) clients * master.getValue().cardinality() / HashSlot.COUNT), master)
                        .stream())
                .toList();
        List<Double> before = workSeconds();
        Waits ignored = ScheduledLoad.run(
                masters.stream().mapToInt(master -> master.getKey().port()).toArray(),
                new ScheduledLoad.Schedule(masters.size(), 1, rate, seconds, false),
                client -> new MixClient(mix.operations(), 1, Waiting.NEVER, draws, errors)
                        .onlyIn(masters.get(client).getValue()));
        errors.requireNone(system.name());
        return workSince(before);
    }

    private SlotMap map() throws IOException {
        return SlotMap.of(system.servers().getFirst().request("CLUSTER", "SLOTS"));
    }

    private List<Double> workSince(List<Double> before) throws IOException {
        List<Double> now = workSeconds();
        return IntStream.range(0, now.size())
                .mapToObj(node -> now.get(node) - before.get(node))
                .toList();
    }

    private List<Double> workSeconds() throws IOException {
        return system.ofEach(server -> server.cpuSeconds() - server.compilerSeconds());
    }
}
