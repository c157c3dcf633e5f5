package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.CompareMessage.Difference;
import io.ringtail.cluster.antientropy.CompareMessage.Floor;
import io.ringtail.cluster.antientropy.CompareMessage.Group;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replica.ReplicaReplies;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Answers, on one loop, the comparisons that other members begin: {@code COMPARE}, {@code LIST} and {@code FETCH}.
 *
 * <p>All of it reads, and may wait for the disk, so it is done on another thread; at most {@value #SERVING_MAX}
 * requests at one time, lest they keep others from those threads. A request of another epoch is refused, and whoever is
 * behind gets to know, as with all data requests.
 *
 * <p>Layouts: {@code docs/formats/node-protocol.md}. Confined to the loop.
 */
public final class RepairServer {
    private static final int SERVING_MAX = 4;

    private final LocalReplica here;
    private final RepairCounters counters;
    private final Loop loop;
    private final Runnable beginTurn;
    private int serving;

    RepairServer(LocalReplica here, RepairCounters counters, Loop loop, Runnable beginTurn) {
        this.here = here;
        this.counters = counters;
        this.loop = loop;
        this.beginTurn = beginTurn;
    }

    /** What makes an answer; may wait for the disk. */
    private interface Work {
        void answer(MessageWriter out) throws IOException;
    }

    /** Serves a request; false when it is of a type that is not anti-entropy's. {@code body} stands behind the type. */
    public boolean request(ReplyPath from, MessageType type, MessageReader body) {
        switch (type) {
            case COMPARE -> serve(from, MessageType.COMPARE_REPLY, body, epoch -> compare(body, epoch));
            case LIST -> serve(from, MessageType.LIST_REPLY, body, _ -> list(body));
            case FETCH -> serve(from, MessageType.FETCH_REPLY, body, _ -> fetch(body));
            default -> {
                return false;
            }
        }
        return true;
    }

    private Work compare(MessageReader body, long epoch) {
        List<Floor> floors = CompareMessage.readFloors(body);
        int share = body.readByte();
        List<Group> groups = CompareMessage.readGroups(body);
        return out -> {
            here.data().raise(floors, epoch);
            CompareMessage.writeFloors(out, here.data().floors());
            boolean isReady = here.refresh(groups.stream());
            out.writeBoolean(isReady);
            if (isReady) {
                CompareMessage.writeDifferences(out, differences(groups, share));
            }
        };
    }

    /** Which hashes differ from those here. */
    private List<Difference> differences(List<Group> groups, int share) {
        List<Difference> differences = new ArrayList<>();
        int index = 0;
        for (Group group : groups) {
            long[] own = new long[1 << group.bits()];
            int ignored = here.hash(group, share, own);
            for (int i = 0; i < own.length; i++) {
                if (own[i] != group.hashes()[i]) {
                    differences.add(new Difference(index + i, own[i] == 0));
                }
            }
            index += own.length;
        }
        return differences;
    }

    private Work list(MessageReader body) {
        RangeReader.Wanted wanted = RangeReader.Wanted.read(body);
        return out -> {
            // It was found to differ: if that was for a hash that was no good it is not to be found again.
            here.leaves().mark(wanted.startToken(), wanted.throughToken());
            here.reader().list(wanted, out);
        };
    }

    private Work fetch(MessageReader body) {
        List<Key> keys = RangeReader.readKeys(body);
        return out -> here.reader().fetch(keys, out);
    }

    /** @param reader reads the rest of a request of some epoch */
    private void serve(ReplyPath from, MessageType type, MessageReader body, LongFunction<Work> reader) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        Work work = reader.apply(epoch);
        body.finish();
        counters.served.increment();
        MessageWriter out = Calls.beginReply(new MessageWriter(), type, id);
        ReplyStatus refusal = ReplicaReplies.refusalOfEpoch(here.ringView(), from, epoch);
        if (refusal != null) {
            send(from, out, new Refusal(refusal, ""));
            return;
        }
        here.clock().observe(hlc);
        if (serving < SERVING_MAX && loop.offload(() -> answer(from, out, work))) {
            serving++;
        } else {
            send(from, out, new Refusal(ReplyStatus.REFUSED, "too many comparisons wait for the disk"));
        }
    }

    private void answer(ReplyPath from, MessageWriter out, Work work) {
        try {
            work.answer(out.writeByte(ReplyStatus.DONE.ordinal()));
            served(from, out, null);
        } catch (IOException | UncheckedIOException e) {
            served(from, out, "the replica cannot compare: " + e.getMessage());
        } catch (OutOfMemoryError e) {
            served(from, out, "the replica has no memory for that now");
        } catch (RuntimeException e) {
            served(from, out, "the replica cannot compare: " + e);
            throw e;
        }
    }

    private void served(ReplyPath from, MessageWriter out, @Nullable String failure) {
        loop.execute(() -> {
            serving--;
            send(from, out, failure == null ? null : new Refusal(ReplyStatus.REFUSED, failure));
        });
    }

    /** @param refusal replaces all that stands behind the id of the answer; null for none */
    private void send(ReplyPath from, MessageWriter out, @Nullable Refusal refusal) {
        beginTurn.run();
        if (refusal != null) {
            out.truncate(Calls.HEADER_SIZE);
            refusal.write(out, here.ringView().ring().epoch());
        }
        from.send(out.bytes(), 0, out.size());
    }
}
