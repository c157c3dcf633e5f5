package io.ringtail.cluster.gossip;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node said of itself at one moment. The one with the greater (incarnation, heartbeat) is the newer; a node
 * never says two things of one version, so two states of a member of the same version are the same state. Immutable.
 *
 * <pre>
 *   id · incarnation · heartbeat · wall clock · epoch                  base-128 numbers, low bits first
 *   keys · bytes · hints waiting · operations per second               likewise
 *   refuses writes (1)
 *   from version 2 of the protocol on: load · settled                  {@link NodeLoad}, {@link Settled}
 *   from version 8 on: port for clients that know clusters             a base-128 number
 *   from version 12 on: Sentinel                                       {@link SentinelState}
 *   count of suspects, each id (8), ascending
 * </pre>
 *
 * @param id of the member
 * @param incarnation greater after each start of the node; milliseconds of the wall clock at its start will do, since
 *     a node that hears of a greater one of its own goes beyond it
 * @param heartbeat how many periods it had counted when it said this; its heartbeat goes on without a new state
 * @param wallMillis its clock when it said this
 * @param report what else it said
 * @param suspects the members it has not heard of for too long, at most {@value #MAX_SUSPECTS}
 */
public record MemberState(
        long id, long incarnation, long heartbeat, long wallMillis, SelfReport report, Set<Long> suspects) {
    /** Suspects in one state. */
    public static final int MAX_SUSPECTS = 1_024;
    /** No incarnation or heartbeat reaches it, however long a node lives. */
    public static final long MAX_COUNT = 1L << 56;

    private static final long MAX_ID = (1L << 48) - 1;
    private static final int FIXED_SIZE_LIMIT =
            10 * Numbers.SIZE_LIMIT + 3 + NodeLoad.SIZE_LIMIT + Settled.SIZE_LIMIT + SentinelState.SIZE_LIMIT;

    public MemberState {
        if (id <= 0 || id > MAX_ID || !isCount(incarnation) || !isCount(heartbeat)) {
            throw new IllegalArgumentException(
                    "member " + id + " of incarnation " + incarnation + " and heartbeat " + heartbeat);
        }
        if (suspects.size() > MAX_SUSPECTS) {
            throw new IllegalArgumentException(suspects.size() + " suspects, the limit is " + MAX_SUSPECTS);
        }
        suspects = Set.copyOf(suspects);
    }

    /** Whether it was said after the other, of the same member. */
    public boolean isNewerThan(MemberState other) {
        return incarnation != other.incarnation ? incarnation > other.incarnation : heartbeat > other.heartbeat;
    }

    private static boolean isCount(long value) {
        return value >= 0 && value < MAX_COUNT;
    }

    /**
     * This state, said after {@code before} in the same incarnation, with the port that was said then if this one has
     * none: one that speaks an older version of the protocol has passed it on, and left that out.
     */
    MemberState afterwards(MemberState before) {
        int port = before.report.clusterClientPort();
        return port == 0 || report.clusterClientPort() != 0
                ? this
                : new MemberState(id, incarnation, heartbeat, wallMillis, report.withClusterClientPort(port), suspects);
    }

    /** As many bytes as it may take, or a few more. */
    int sizeLimit() {
        return FIXED_SIZE_LIMIT + Long.BYTES * suspects.size();
    }

    /** @param version of the protocol that who reads it speaks */
    void write(MessageWriter out, int version) {
        Numbers.write(out, id);
        Numbers.write(out, incarnation);
        Numbers.write(out, heartbeat);
        Numbers.write(out, wallMillis);
        report.write(out, version);
        out.writeList(new TreeSet<>(suspects), out::writeLong);
    }

    /** @param version of the protocol that who wrote it spoke */
    static MemberState read(MessageReader in, int version) {
        long id = Numbers.read(in);
        long incarnation = Numbers.read(in);
        long heartbeat = Numbers.read(in);
        long wallMillis = Numbers.read(in);
        SelfReport report = SelfReport.read(in, version);
        if (id <= 0 || id > MAX_ID || !isCount(incarnation) || !isCount(heartbeat)) {
            throw new MalformedMessageException(
                    "state of member " + id + " of incarnation " + incarnation + " and heartbeat " + heartbeat);
        }
        return new MemberState(id, incarnation, heartbeat, wallMillis, report, readSuspects(in));
    }

    private static Set<Long> readSuspects(MessageReader in) {
        int count = in.readVarint(Math.min(MAX_SUSPECTS, in.remaining() / Long.BYTES));
        Long[] suspects = new Long[count];
        long last = 0;
        for (int i = 0; i < count; i++) {
            long suspect = in.readLong();
            if (suspect <= last || suspect > MAX_ID) {
                throw new MalformedMessageException("suspect " + suspect + " after " + last);
            }
            suspects[i] = suspect;
            last = suspect;
        }
        return Set.of(suspects);
    }
}
