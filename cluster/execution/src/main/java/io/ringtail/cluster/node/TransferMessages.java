package io.ringtail.cluster.node;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.cluster.transfer.RecordCarrier;
import io.ringtail.cluster.transfer.TransferPage;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries what is handed over in the messages of every day: hashes in a {@code COMPARE}, versions in a {@code CONFIRM},
 * records in a {@code WRITE}, clearings in {@code CLEAR}s.
 *
 * <p>The control loop asks. The messages are made on the event loop of the {@link ReplicaSender}.
 */
final class TransferMessages implements RecordCarrier {
    /** Compares the hashes of a partition with a member's; anti-entropy's way to do so. */
    interface HashComparison {
        void differing(long memberId, int partition, Consumer<@Nullable TokenRanges> told);
    }

    private final ReplicaSender sender;
    private final HashComparison hashes;
    // Of the sender's event loop.
    private final Key key = new Key();
    private final Record record = new Record();
    private final Digest digest = new Digest();

    TransferMessages(ReplicaSender sender, HashComparison hashes) {
        this.sender = sender;
        this.hashes = hashes;
    }

    @Override
    public void differing(long memberId, int partition, Consumer<@Nullable TokenRanges> told) {
        hashes.differing(memberId, partition, differing -> sender.control.execute(() -> told.accept(differing)));
    }

    @Override
    public void compare(long memberId, long epoch, TransferPage page, Consumer<@Nullable BitSet> told) {
        BitSet differing = new BitSet(page.count());
        ReplicaSender.Verdict verdict = body -> readDiffering(page.count(), body, differing);
        sender.send(verdict, successful -> told.accept(successful ? differing : null), lot -> {
            MessageWriter message = lot.begin(MessageType.CONFIRM, epoch, page.count());
            for (int i = 0; i < page.count(); i++) {
                message.writeKey(page.key(i, key));
                digest.set(page.record(i, record)).write(message);
            }
            lot.send(memberId);
        });
    }

    private static boolean readDiffering(int count, MessageReader body, BitSet differing) {
        int announced = body.readInt();
        if (announced < 0 || announced > count) {
            throw new MalformedMessageException(announced + " of " + count + " versions differ");
        }
        for (int i = 0; i < announced; i++) {
            differing.set(body.readVarint(count - 1));
        }
        body.finish();
        return true;
    }

    @Override
    public void write(long memberId, long epoch, TransferPage page, BitSet which, ObjIntConsumer<Written> told) {
        Refusals refusals = new Refusals();
        Consumer<Boolean> ended = successful -> {
            int index = refusals.tooFarAhead;
            if (successful) {
                told.accept(Written.TAKEN, -1);
            } else if (index >= 0 && index < which.cardinality()) {
                told.accept(Written.TOO_FAR_AHEAD, which.stream().skip(index).findFirst().orElseThrow());
            } else {
                told.accept(Written.FAILED, -1);
            }
        };
        sender.send(refusals, ended, lot -> {
            lot.begin(MessageType.WRITE, epoch, which.cardinality());
            for (int i = which.nextSetBit(0); i >= 0; i = which.nextSetBit(i + 1)) {
                lot.addRecord(page.key(i, key), page.record(i, record));
            }
            lot.send(memberId);
        });
    }

    @Override
    public void clear(long memberId, long epoch, long[] floors, Consumer<Boolean> told) {
        sender.send(ReplicaSender.Verdict.ANY, told, lot -> {
            for (int database = 0; database < floors.length; database++) {
                if (floors[database] != 0) {
                    lot.clear(memberId, epoch, floors[database], database);
                }
            }
        });
    }

    /**
     * What a member refuses because it holds something later has arrived there all the same; what it thinks comes from
     * the future has not.
     */
    private static final class Refusals implements ReplicaSender.Verdict {
        /**
         * The place, among those sent, of a record that is too far ahead of the member's clock; -1 when there is none.
         */
        private int tooFarAhead = -1;

        @Override
        public boolean isGood(MessageReader body) {
            int refused = body.readInt();
            for (int i = 0; i < refused; i++) {
                int index = body.readVarint(TransferPage.MAX_RECORDS - 1);
                if (body.readLong() == ReplicaFormat.REFUSED_FOR_CLOCK) {
                    tooFarAhead = index;
                    return false;
                }
                body.readLong();
            }
            return true;
        }
    }
}
