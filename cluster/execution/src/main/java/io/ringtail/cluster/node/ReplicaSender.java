package io.ringtail.cluster.node;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.ReplicaClock;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Brings other members records and clearings that are here already, hints as well as what is handed over, in the
 * messages that a coordinator sends. {@code docs/formats/node-protocol.md} has their bytes.
 *
 * <p>They go over an event loop's links, as all writes do. The control loop asks, and is told what has become of them.
 * Everything else is confined to the event loop.
 */
final class ReplicaSender {
    /** Looks closer at an answer that says that the request was carried out. */
    interface Verdict {
        Verdict ANY = _ -> true;

        boolean isGood(MessageReader body);
    }

    final Loop control;
    private final Supplier<ShardLoop> carrier;
    private final ReplicaClock clock;
    private final long timeoutMillis;
    private final MessageWriter message = new MessageWriter();

    /** @param carrier the loop whose links are used */
    ReplicaSender(Supplier<ShardLoop> carrier, Loop control, ReplicaClock clock, long timeoutMillis) {
        this.carrier = carrier;
        this.control = control;
        this.clock = clock;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Has the event loop run what sends one lot of messages. If that fails half way, the lot has failed once those that
     * were sent have ended: the caller is told in any case, or it would wait for ever.
     *
     * @param told once, on the control loop, whether all answers were good
     */
    void send(Verdict verdict, Consumer<Boolean> told, Consumer<Lot> sends) {
        ShardLoop links = carrier.get();
        links.loop.execute(() -> {
            Lot lot = new Lot(links, verdict, told);
            boolean successful = false;
            try {
                sends.accept(lot);
                successful = true;
            } catch (OutOfMemoryError e) {
                // The caller tries again.
            } finally {
                lot.answered(successful);
            }
            message.sent();
        });
    }

    /** Sends the messages of one lot, and waits for all their answers. */
    final class Lot implements Calls.Callback {
        private final ShardLoop links;
        private final Verdict verdict;
        private final Consumer<Boolean> told;

        /** One more until all have been sent, so that an answer that comes at once is not taken for the last. */
        private int unanswered = 1;

        private boolean failed;

        private Lot(ShardLoop links, Verdict verdict, Consumer<Boolean> told) {
            this.links = links;
            this.verdict = verdict;
            this.told = told;
        }

        /** Begins a {@code WRITE} or a {@code CONFIRM} of so many keys. {@link #send} follows. */
        MessageWriter begin(MessageType type, long epoch, int count) {
            return Calls.begin(message, type)
                    .writeLong(epoch)
                    .writeLong(clock.nowHlc())
                    .writeInt(count);
        }

        void addRecord(Key key, Record record) {
            // No flags: it is for the member itself.
            message.writeByte(0).writeKey(key).writeRecord(record);
        }

        void send(long memberId) {
            // Counted once it is sent: if there is no memory for it, send throws, and no answer comes.
            if (links.calls.send(memberId, message, timeoutMillis, this)) {
                unanswered++;
            } else {
                failed = true;
            }
        }

        void clear(long memberId, long epoch, long hlc, int database) {
            Calls.begin(message, MessageType.CLEAR)
                    .writeLong(epoch)
                    .writeLong(hlc)
                    .writeByte(database);
            send(memberId);
        }

        /** Work that blocks is awaited as well. It says whether it has gone well. */
        void offload(Supplier<Boolean> work) {
            unanswered++;
            if (!links.loop.offload(work, this::answered)) {
                answered(false);
            }
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader body) {
            answered(ReplyStatus.of(body.readByte()) == ReplyStatus.DONE
                    && (type == MessageType.CLEAR_REPLY || verdict.isGood(body)));
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            answered(false);
        }

        private void answered(boolean successful) {
            failed |= !successful;
            if (--unanswered == 0) {
                boolean done = !failed;
                control.execute(() -> told.accept(done));
            }
        }
    }
}
