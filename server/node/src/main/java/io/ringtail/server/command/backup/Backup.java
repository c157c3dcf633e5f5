package io.ringtail.server.command.backup;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One backup: it can restore every moment from {@code fromMillis} through {@code throughMillis}. The bytes are in
 * {@code docs/formats/backup.md}. Immutable.
 *
 * @param isPartial whether it was asked to have one node of a cluster only
 * @param states the first one is of {@code fromMillis}; each later one differs from the one before
 */
public record Backup(long throughMillis, boolean isPartial, List<State> states, List<NodeCopy> nodes) {
    /** Matches every {@link #name}. */
    public static final String NAME_PATTERN = "\\d{1,18}\\.backup";

    /** What a cluster has besides its keys, as a node told it at a time of its clock. */
    @SuppressWarnings("ArrayRecordComponent") // compared by isLike
    public record State(long millis, Topology topology, byte[] functions, byte[] users) {
        public State at(long otherMillis) {
            return new State(otherMillis, topology, functions, users);
        }

        public boolean isLike(State other) {
            return topology.keyspaces().equals(other.topology.keyspaces())
                    && topology.catalog().equals(other.topology.catalog())
                    && Arrays.equals(functions, other.functions)
                    && Arrays.equals(users, other.users);
        }

        void write(MessageWriter out) {
            TopologyCodec.write(out.writeLong(millis), topology);
            out.writeBytes(functions, 0, functions.length).writeBytes(users, 0, users.length);
        }

        public static State read(MessageReader in) {
            return new State(
                    in.readLong(), TopologyCodec.read(in), in.readBytes(in.remaining()), in.readBytes(in.remaining()));
        }
    }

    public long fromMillis() {
        return states.getFirst().millis;
    }

    /** The name of the description. */
    public String name() {
        return name(fromMillis());
    }

    public static String name(long fromMillis) {
        return fromMillis + ".backup";
    }

    public boolean has(Instant moment) {
        return !moment.isBefore(Instant.ofEpochMilli(fromMillis()))
                && moment.isBefore(Instant.ofEpochMilli(throughMillis + 1));
    }

    public List<BackupFile> files() {
        return nodes.stream()
                .flatMap(node -> Stream.concat(node.tableFiles().stream(), node.segmentFiles().stream()))
                .toList();
    }

    /** By which the tables lie where they do. */
    public Topology topology() {
        return states.getFirst().topology;
    }

    public State stateAt(long millis) {
        return states.reversed().stream().filter(state -> state.millis <= millis).findFirst().orElseThrow();
    }

    public byte[] encode() {
        MessageWriter out = new MessageWriter().beginBare().writeLong(throughMillis).writeBoolean(isPartial);
        out.writeVarint(states.size());
        states.forEach(state -> state.write(out));
        out.writeVarint(nodes.size());
        nodes.forEach(node -> node.write(out));
        return out.toByteArray();
    }

    public static Backup read(MessageReader in) {
        return new Backup(in.readLong(), in.readBoolean(), readList(in, State::read), readList(in, NodeCopy::read));
    }

    public static <T> List<T> readList(MessageReader in, Function<MessageReader, T> element) {
        return IntStream.range(0, in.readVarint(in.remaining())).mapToObj(_ -> element.apply(in)).toList();
    }

    /** @param origin of the bytes, for the error */
    public static <T> T decode(byte[] bytes, Object origin, Function<MessageReader, T> reader) throws IOException {
        try {
            MessageReader in = new MessageReader().wrap(bytes, 0, bytes.length);
            T value = reader.apply(in);
            in.finish();
            return value;
        } catch (MalformedMessageException e) {
            throw new IOException(origin + " is not understood by this version: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return Instant.ofEpochMilli(fromMillis())
                + (throughMillis == fromMillis() ? "" : " through " + Instant.ofEpochMilli(throughMillis))
                + ", " + nodes.size() + " of " + topology().members().size() + " nodes";
    }
}
