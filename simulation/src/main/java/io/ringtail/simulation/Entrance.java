package io.ringtail.simulation;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.world.SimulatedLoop;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where clients' connections to a node end: one of its loops. Requests are made in turns of {@link #loop}; each is
 * answered exactly once, now or in a later turn, unless the node crashes.
 */
public interface Entrance {
    SimulatedLoop loop();

    void read(byte[] key, ConsistencyLevel level, Answer answer);

    /** @param expireAtMillis when it ends by the clock of a node, 0 for never */
    void write(byte[] key, byte[] value, long expireAtMillis, ConsistencyLevel level, Answer answer);

    /** Writes several keys as one command does; answered when all are written. Each key has a value. */
    void writeAll(List<byte[]> keys, List<byte[]> values, ConsistencyLevel level, Answer answer);

    void delete(byte[] key, ConsistencyLevel level, Answer answer);

    /** Sets when the key ends. */
    void expire(byte[] key, long expireAtMillis, ConsistencyLevel level, Answer answer);

    /** Adds one to the decimal number under the key, nothing counting as 0. */
    void increment(byte[] key, ConsistencyLevel level, Answer answer);

    /** Reads all siblings. */
    void readSiblings(byte[] key, ConsistencyLevel level, Answer answer);

    /**
     * Writes beside what the context {@code seen} has not seen.
     *
     * @param value null deletes
     * @param expireAtMillis when it ends by the clock of a node, 0 for never
     * @param seen null for all that the node which carries it out has seen
     */
    void writeSibling(
            byte[] key, byte @Nullable [] value, long expireAtMillis, @Nullable String seen, ConsistencyLevel level, Answer answer);

    /** Sets when the siblings end that are there, and tells which; refused when there are none. */
    void expireSiblings(byte[] key, long expireAtMillis, ConsistencyLevel level, Answer answer);

    /** The same of a set, of whose members nothing is told. */
    void expireSet(byte[] key, long expireAtMillis, ConsistencyLevel level, Answer answer);

    /** Reads all members of a set. */
    void readSet(byte[] key, ConsistencyLevel level, Answer answer);

    /** Adds a member to a set. */
    void addMember(byte[] key, byte[] member, ConsistencyLevel level, Answer answer);

    /** Removes a member, or the whole set when it is null; refused when there is nothing to be removed. */
    void removeMember(byte[] key, byte @Nullable [] member, ConsistencyLevel level, Answer answer);

    /** Deletes every key there is. */
    void clear(Answer answer);

    /** Sends requests in one piece, at {@code QUORUM}. */
    void ask(List<List<String>> requests, Consumer<List<Reply>> answer);

    /** The same, but {@code each} is given every reply as it comes. */
    void pipeline(List<List<String>> requests, Consumer<Reply> each);
}
