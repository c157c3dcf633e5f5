package io.ringtail.server.search.query;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Topology;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partitions for which one replica is to answer a request. Layout in {@code docs/formats/node-protocol.md}.
 * Immutable; nobody changes the set.
 *
 * @param mayBeUnfinished whether an index that is still being built may answer, if the request allows that
 * @param round null while a member speaks only protocol 13
 */
record Share(
        IndexRequest request,
        long indexId,
        long epoch,
        BitSet partitions,
        boolean mayBeUnfinished,
        @Nullable Round round) {
    private static final int TEXT_BYTES_MAX = 1 << 20;
    private static final int MAY_BE_UNFINISHED = 1;
    private static final int HAS_ROUND = 2;

    /**
     * What earlier answers to the request have given.
     *
     * @param revision of the index at the client's node
     * @param statistics the sums of the {@link Counted} outcomes; empty before those
     * @param batchStart of a cursor's next batch; empty for the first
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Round(int revision, List<Long> statistics, byte[] batchStart) {}

    /** What the replica says. */
    sealed interface Outcome {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answered(byte[] bytes) implements Outcome {}

    /** The replica cannot score its partitions until these numbers are added up over all partitions. */
    record Counted(List<Long> statistics) implements Outcome {}

    /** The request itself is at fault, so no other replica would do better. */
    record Failed(String error) implements Outcome {}

    /** The replica cannot answer for some of the partitions now, and has answered for none. */
    record Refused(Reason reason, String why, BitSet partitions) implements Outcome {}

    /** Messages carry the ordinal. */
    enum Reason {
        /** Waiting is of no use. */
        UNAVAILABLE,
        /** The topology is changing, or the replica is behind. */
        BUSY,
        /** The index is being built. */
        BUILDING
    }

    Refused refused(Reason reason, String why) {
        return new Refused(reason, why, partitions);
    }

    void write(MessageWriter out) {
        out.writeLong(indexId)
                .writeLong(epoch)
                .writeByte((mayBeUnfinished ? MAY_BE_UNFINISHED : 0) | (round == null ? 0 : HAS_ROUND))
                .writeByte(request.kind().ordinal());
        out.writeText(request.level() == null ? "" : request.level().name());
        write(out, partitions);
        out.writeList(request.words(), word -> out.writeBytes(word, 0, word.length));
        if (round != null) {
            out.writeVarint(round.revision).writeList(round.statistics, out::writeLong);
            out.writeBytes(round.batchStart, 0, round.batchStart.length);
        }
    }

    /** The replica finds the index by its id, and writes no reply. So the request has no name and no protocol. */
    static Share read(MessageReader in) {
        long indexId = in.readLong();
        long epoch = in.readLong();
        int flags = in.readVarint(MAY_BE_UNFINISHED | HAS_ROUND);
        boolean mayBeUnfinished = (flags & MAY_BE_UNFINISHED) != 0;
        IndexRequest.Kind kind = IndexRequest.Kind.values()[in.readVarint(IndexRequest.Kind.values().length - 1)];
        ConsistencyLevel level = level(in.readText(TEXT_BYTES_MAX));
        BitSet partitions = readPartitions(in);
        List<byte[]> words = in.readList(in.remaining(), _ -> in.readBytes(in.remaining()));
        Round round = (flags & HAS_ROUND) == 0
                ? null
                : new Round(in.readVarint(Integer.MAX_VALUE), readStatistics(in), in.readBytes(in.remaining()));
        in.finish();
        return new Share(
                new IndexRequest(kind, "", words, level, 2), indexId, epoch, partitions, mayBeUnfinished, round);
    }

    private static @Nullable ConsistencyLevel level(String name) {
        try {
            return name.isEmpty() ? null : ConsistencyLevel.of(name);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException("a search at an unknown level");
        }
    }

    static void write(MessageWriter out, Outcome outcome) {
        switch (outcome) {
            case Answered(byte[] bytes) -> out.writeByte(0).writeBytes(bytes, 0, bytes.length);
            case Counted(List<Long> statistics) -> out.writeByte(3).writeList(statistics, out::writeLong);
            case Failed(String error) -> out.writeByte(1).writeText(error);
            case Refused(Reason reason, String why, BitSet partitions) ->
                write(out.writeByte(2).writeByte(reason.ordinal()).writeText(why), partitions);
        }
    }

    static Outcome readOutcome(MessageReader in) {
        Outcome outcome = switch (in.readVarint(3)) {
            case 0 -> new Answered(in.readBytes(in.remaining()));
            case 1 -> new Failed(in.readText(in.remaining()));
            case 3 -> new Counted(readStatistics(in));
            default ->
                new Refused(
                        Reason.values()[in.readVarint(Reason.values().length - 1)],
                        in.readText(TEXT_BYTES_MAX),
                        readPartitions(in));
        };
        in.finish();
        return outcome;
    }

    private static void write(MessageWriter out, BitSet partitions) {
        byte[] bits = partitions.toByteArray();
        out.writeBytes(bits, 0, bits.length);
    }

    private static BitSet readPartitions(MessageReader in) {
        return BitSet.valueOf(in.readBytes(Topology.MAX_PARTITIONS / Byte.SIZE));
    }

    private static List<Long> readStatistics(MessageReader in) {
        return in.readList(in.remaining() / Long.BYTES, MessageReader::readLong);
    }
}
