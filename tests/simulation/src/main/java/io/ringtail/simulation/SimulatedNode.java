package io.ringtail.simulation;

import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.simulation.check.Gauge;
import io.ringtail.simulation.check.Held;
import io.ringtail.simulation.check.IndexEqualsStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One life of a node in a simulation: what {@link Simulation} starts, asks, kills and looks into. After a crash another
 * one is made on the same machine, with the machine's disk as it then is.
 *
 * <p>Clients' requests are made at an {@link Entrance}. The rest is called between turns.
 */
public interface SimulatedNode {
    /** Opens what is on the disk, listens, joins. */
    void start();

    /**
     * The process has been killed: its loops run no more, its links are broken, its
     * {@linkplain io.ringtail.simulation.world.SimulatedMachine#disk disk} has been replaced by what is left of
     * it. Frees memory and ends threads, without effect on anything.
     */
    void crash();

    /** The run is over: closes everything. */
    void close();

    /** Hands its work to other members. The result completes when it may stop. */
    CompletableFuture<?> retire();

    /** Closes the store in order, so that the next life on this disk is the same actor. */
    void stop();

    Store store();

    /** Whether it is a member of the cluster and serves. */
    boolean isReady();

    /** Where a client is let in: each has its own number, and clients are spread over the loops by it. */
    Entrance entrance(int client);

    /**
     * Connects a follower, and sends its request.
     *
     * @param taker gets the bytes that the node sends, and returns false to cut the link
     * @param closed is not run if the node crashes
     */
    void follow(String request, Predicate<byte[]> taker, Runnable closed);

    long memberId();

    /** Asks for a member to be given another weight; nothing comes of it where that cannot be. */
    void reweigh(long memberId, int weight);

    /** Asks for the change that {@code RT.REGROUP} makes. A simulated node has no worker that could run the command. */
    void regroup();

    /** Asks for a member to hand over all that it owns and to go. */
    void sendAway(long memberId);

    /** Asks to give members up for good. */
    void lose(Set<Long> memberIds);

    /** Asks for a change of the topology, which may lose against another one. */
    void propose(UnaryOperator<Topology> change);

    /** Whether it knows a node to be a member. */
    boolean knows(long memberId);

    /** Whether, as this node knows it, all is with whom it should be and nobody is about to go. */
    boolean isSettled();

    // ---- what checkers ask for

    /** The ids of the members that a key is on, as this node's topology has it. */
    List<Long> replicas(byte[] key);

    /** The epoch of this node's topology. */
    long epoch();

    /** Equal for equal topologies only. */
    String topologyFingerprint();

    /** Hints it keeps for others. */
    long hintCount();

    /** Whether it has held forwarded commands back in this life. */
    boolean hasDelayedBundles();

    /** Whatever is bounded. */
    List<Gauge> gauges();

    /** What has to be none when nobody asks for anything: calls pending, locks held, sessions. */
    Map<String, Long> leftovers();

    /** Whether each of its loops has a link to every other member, and takes none for down. */
    boolean reachesAll();

    /** For each name of {@link #contents} that has a stamp, the position of that stamp. */
    Map<String, Integer> stampPositions();

    /** How many keys it has looked up to confirm the reads of other nodes. */
    long confirmationLookups();

    /** Null if the node is out of sync there. */
    @Nullable Object stamp(int position);

    /** Its stamps, shards and terms. */
    Leadership leadership();

    /** Everything its store holds of clients' keys, tombstones too. */
    Map<String, Held> contents();

    /**
     * The hybrid time up to which all replicas of a key are past whatever could be hidden, as far as this node knows; 0
     * for never.
     */
    long settledThroughHlc(String key);

    /**
     * What a record says beyond that time, and beyond what its set's header has made void. The rest may be gone at one
     * replica, where it was in a file of its own, and not yet at another. Null if replicas that have settled through
     * that time are past what a record of this kind could hide, so that some may have it and some not.
     *
     * @param throughHlc the latest {@link #settledThroughHlc} of any node
     * @param header of a member of a set, what is held of the set's key where it is held; null when nothing is
     */
    @Nullable Held beyond(long throughHlc, String key, Held held, @Nullable Held header);

    /** Shows the record of each key in its store, hidden ones too, and no elements. Both are valid during the call. */
    void forEachKey(BiConsumer<Key, Record> visitor);

    /** What each search index has, and what it should have by the store. Only for a program with search. */
    List<IndexEqualsStore.Documents> documents(String field);

    /**
     * Walks all live keys of the cluster.
     *
     * @param whenOver told the keys in the order in which they were met, or null when the walk failed
     */
    void walk(ConsistencyLevel level, Consumer<@Nullable List<String>> whenOver);
}
