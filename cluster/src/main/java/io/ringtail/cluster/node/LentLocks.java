package io.ringtail.cluster.node;

import io.ringtail.cluster.execution.Fetcher;
import io.ringtail.cluster.execution.Forwarding;
import io.ringtail.cluster.execution.SlotLocks;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.HashSlot;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Slot locks that scripts borrow from primaries, this node included: both sides of LOCK. One for each event loop;
 * confined to it.
 *
 * <p>A loan ends when the borrower says so, or when the connection that it was asked on has closed.
 */
final class LentLocks {
    private static final int TRY = 0;
    private static final int WAIT = 1;
    private static final int RELEASE = 2;

    private static final int LOANS_MAX = 1 << 18;
    private static final int LOOK_MILLIS = 100;

    /** The link is null for this node's own scripts. */
    private record Loan(@Nullable ReplyPath link, long number, int slot) {}

    private final DataLoop links;
    private final ClusterNode node;
    private final int timeoutMillis;

    /** Each with whether it has its lock, or waits for it. */
    private final Map<Loan, Boolean> loans = new LinkedHashMap<>();

    private long borrowed;
    private boolean looksSoon;

    LentLocks(DataLoop links, ClusterNode node, int timeoutMillis) {
        this.links = links;
        this.node = node;
        this.timeoutMillis = timeoutMillis;
        links.serve(MessageType.LOCK, this::request);
    }

    /** See {@link Forwarding#lock}. */
    Runnable borrow(long memberId, int slot, boolean waits, Consumer<Boolean> told) {
        Loan loan = new Loan(null, ++borrowed, slot);
        if (memberId == 0) {
            lend(loan, waits, isGranted -> links.loop().execute(() -> told.accept(isGranted)));
            return () -> end(loan);
        }
        Calls.Callback callback = new Calls.Callback() {
            @Override
            public void replied(long member, MessageType type, MessageReader body) {
                node.clock().observe(body.readLong());
                told.accept(body.readBoolean());
            }

            @Override
            public void failed(long member, boolean timedOut) {
                told.accept(false);
            }
        };
        if (links.calls().version(memberId) >= ProtocolVersion.MESSAGES
                && links.calls().send(memberId, message(waits ? WAIT : TRY, loan), timeoutMillis, callback)) {
            return () -> giveBack(memberId, loan);
        }
        links.loop().execute(() -> told.accept(false));
        return () -> {};
    }

    private static MessageWriter message(int operation, Loan loan) {
        return Calls.begin(new MessageWriter(), MessageType.LOCK)
                .writeByte(operation)
                .writeLong(loan.number)
                .writeVarint(loan.slot);
    }

    /** The link's queue may be full. */
    private void giveBack(long memberId, Loan loan) {
        if (!links.calls().tell(memberId, message(RELEASE, loan)) && node.ring().topology().indexOf(memberId) >= 0) {
            links.loop().schedule(() -> giveBack(memberId, loan), LOOK_MILLIS);
        }
    }

    private void request(ReplyPath from, long id, MessageReader in) {
        int operation = in.readVarint(RELEASE);
        Loan loan = new Loan(from, in.readLong(), in.readVarint(HashSlot.COUNT - 1));
        in.finish();
        if (operation == RELEASE) {
            end(loan);
            return;
        }
        lend(loan, operation == WAIT, isGranted -> afterLockedWrites(node.dataLoops().iterator(), () -> {
            MessageWriter answer = Calls.beginReply(new MessageWriter(), MessageType.LOCK_REPLY, id);
            answer.writeLong(node.clock().nowHlc()).writeBoolean(isGranted);
            from.send(answer.bytes(), 0, answer.size());
        }));
        lookSoon();
    }

    /** Earlier holders let go when their writes are in this node's store. The borrower may read other replicas. */
    private void afterLockedWrites(Iterator<DataLoop> loops, Runnable then) {
        if (loops.hasNext()) {
            DataLoop next = loops.next();
            Fetcher fetcher = next.execution().fetcher();
            next.loop().execute(() -> fetcher.whenLockedWritesEnd(() -> afterLockedWrites(loops, then)));
        } else {
            links.loop().execute(then);
        }
    }

    private void lend(Loan loan, boolean waits, Consumer<Boolean> told) {
        if (loans.size() >= LOANS_MAX || loans.putIfAbsent(loan, false) != null) {
            told.accept(false);
            return;
        }
        SlotLocks locks = node.locks();
        Runnable granted = () -> {
            if (loans.replace(loan, false, true)) {
                told.accept(true);
            } else {
                locks.release(loan.slot);
            }
        };
        SlotLocks.Grant grant = waits
                ? locks.acquire(loan.slot, links.loop(), granted)
                : locks.tryAcquire(loan.slot) ? SlotLocks.Grant.NOW : SlotLocks.Grant.REFUSED;
        switch (grant) {
            case NOW -> granted.run();
            case LATER -> {}
            case REFUSED -> told.accept(false);
        }
    }

    private void end(Loan loan) {
        if (Boolean.TRUE.equals(loans.remove(loan))) {
            node.locks().release(loan.slot);
        }
    }

    private void lookSoon() {
        if (!looksSoon && !loans.isEmpty()) {
            looksSoon = true;
            links.loop().schedule(this::endOrphans, LOOK_MILLIS);
        }
    }

    private void endOrphans() {
        loans.keySet().stream().filter(loan -> loan.link != null && !loan.link.isOpen()).toList().forEach(this::end);
        looksSoon = false;
        lookSoon();
    }
}
