package io.ringtail.bench.mixes;

import io.ringtail.bench.mixes.Mix.Operation;
import io.ringtail.bench.mixes.MixClient.Waiting;
import io.ringtail.simulation.scale.Counts;
import io.ringtail.simulation.scale.GrownCluster;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** One mix on a simulated cluster. The same code gives the same counts on any machine. Confined to one thread. */
final class SimulatedScale {
    private static final int FILL_OPERATIONS_PER_NODE = 1000;
    private static final int FILL_PIPELINE = 16;

    /** The first and the last batches of a client meet fewer others, so it needs several. */
    private static final int BATCHES_PER_CLIENT_MIN = 24;

    private static final int OPERATIONS_PER_CLIENT = 60;

    /**
     * Most loads cause so few messages that one second with another confirming replica would decide which node is the
     * busiest. So all but the pipelines of plain clients are counted for so many times as long.
     */
    private static final int FEW_MESSAGES_FACTOR = 3;

    private final GrownCluster cluster;
    private final Mix mix;
    private final Draws draws;

    /** Empties the cluster, and fills it with a part of the mix's keys that grows with the nodes. */
    SimulatedScale(GrownCluster cluster, String name) throws IOException {
        this.cluster = cluster;
        mix = Mix.withFills(name, FILL_OPERATIONS_PER_NODE * cluster.size());
        draws = new Draws(1, cluster::nowMillis);
        cluster.clear();
        for (Operation fill : mix.fills()) {
            int pipeline = Math.min(FILL_PIPELINE, mix.pipelineMax());
            MixClient client = client(List.of(fill), pipeline, new Draws(0, cluster::nowMillis));
            Counts ignored = cluster.load(
                    1,
                    Math.ceilDiv(fill.count(), pipeline),
                    pipeline,
                    _ -> EncodedCommands.words(client.next(pipeline)));
        }
    }

    private static MixClient client(List<Operation> operations, int pipeline, Draws from) {
        return new MixClient(operations, pipeline, Waiting.NEVER, from, new ErrorTally());
    }

    /** By the index of each node, the slots that clients in cluster mode send there. */
    static Map<Integer, BitSet> slotsOf(GrownCluster cluster) throws IOException {
        Map<Integer, BitSet> byNode = new HashMap<>();
        SlotMap.of(cluster.ask(0, "CLUSTER", "SLOTS"))
                .slots()
                .forEach((address, slots) -> byNode.put(cluster.indexOf(address.host()), slots));
        return byNode;
    }

    Counts count(ClientMode mode, int clientsEach, int pipeline) throws IOException {
        return count(mode, clientsEach, pipeline, 0);
    }

    /** @param messagesEachMin the load goes on until a node has handled about so many */
    Counts count(ClientMode mode, int clientsEach, int pipeline, int messagesEachMin) throws IOException {
        IntFunction<Counts> load = load(mode, clientsEach, pipeline);
        int batches = batches(clientsEach, pipeline);
        Counts warmUp = warmUp(load, batches);
        int counted = mode == ClientMode.CLUSTER || pipeline == 1 ? FEW_MESSAGES_FACTOR * batches : batches;
        // Two nodes handle each message.
        int enough = (int) (cluster.size() * messagesEachMin / (2 * warmUp.messages() * pipeline));
        return load.apply(Math.max(counted, enough));
    }

    /** See {@link Mix#pipelinesOf}. */
    List<Integer> pipelinesOf(List<Integer> pipelines) {
        return mix.pipelinesOf(pipelines);
    }

    /** Long enough for the means of all nodes, but not for the busiest node. */
    Counts countPlainBriefly(int clientsEach, int pipeline) throws IOException {
        IntFunction<Counts> load = load(ClientMode.PLAIN, clientsEach, pipeline);
        int batches = cluster.size() * clientsEach * Math.max(2, Math.ceilDiv(OPERATIONS_PER_CLIENT, pipeline));
        Counts ignored = warmUp(load, batches);
        return load.apply(batches / 2);
    }

    private int batches(int clientsEach, int pipeline) {
        return cluster.size() * clientsEach * Math.max(BATCHES_PER_CLIENT_MIN, OPERATIONS_PER_CLIENT / pipeline);
    }

    /** Nodes learn how long answers take under this load, and keep the collections that it reads. */
    private Counts warmUp(IntFunction<Counts> load, int batches) {
        cluster.rest();
        return load.apply(batches / 2);
    }

    /** The function sends so many batches. */
    private IntFunction<Counts> load(ClientMode mode, int clientsEach, int pipeline) throws IOException {
        Map<Integer, BitSet> slots = mode == ClientMode.CLUSTER ? slotsOf(cluster) : Map.of();
        List<MixClient> clients = IntStream.range(0, cluster.size())
                .mapToObj(node -> client(mix.operations(), pipeline, draws).onlyIn(slots.get(node)))
                .toList();
        IntFunction<List<List<String>>> batchFor =
                node -> EncodedCommands.words(clients.get(node).next(pipeline));
        return batches -> cluster.load(clientsEach, batches, pipeline, batchFor);
    }
}
