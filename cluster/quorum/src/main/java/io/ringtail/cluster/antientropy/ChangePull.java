package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.RepairedData.Item;
import io.ringtail.cluster.changes.ListReader;
import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Transport;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Reads another replica's change list up to its present end, and merges the named records that this node lacks. Usually
 * it lacks none. Confined to the loop; the store is used on other threads.
 *
 * <pre>
 *   position ── CHANGES: keys and versions ──► those that differ ── FETCH ──► those that are still missing ──► merge
 * </pre>
 */
public final class ChangePull {
    private static final int CALL_TIMEOUT_MILLIS = 5_000;

    /**
     * A missing record is mostly in a proposal that is on its way here. Merging it first would take its slot out of
     * sync, so the pull waits for it a little; and longer while no search waits.
     */
    private static final int URGENT_PATIENCE_MILLIS = 2 * Transport.UNHURRIED_MILLIS;

    private static final int PATIENCE_MILLIS = 250;

    /** How a pull has ended. The caller goes on from the position next time. */
    public sealed interface Outcome {
        ChangePosition position();
    }

    /**
     * The replica has answered up to its end.
     *
     * @param isBroken if so, nothing is known of what it has stored before the position
     * @param watchVersion of the catalog whose prefixes it lists from the position on
     */
    public record Reached(ChangePosition position, boolean isBroken, long watchVersion, boolean hasAmnesia)
            implements Outcome {}

    public record Failed(ChangePosition position) implements Outcome {}

    private final RangeRepair.Surroundings around;
    private final LocalReplica here;
    private final long memberId;
    private final long epoch;
    private final BooleanSupplier isUrgent;
    private final Consumer<Outcome> told;
    private final ListReader<ChangePosition> reader;

    /** What the replica has regained since the first page lies behind the reader's goal. */
    private boolean hadAmnesia;

    ChangePull(
            RangeRepair.Surroundings around,
            long memberId,
            ChangePosition from,
            BooleanSupplier isUrgent,
            Consumer<Outcome> told) {
        this.around = around;
        this.here = around.here();
        this.memberId = memberId;
        this.epoch = here.ringView().ring().epoch();
        this.isUrgent = isUrgent;
        this.told = told;
        reader = new ListReader<>(from);
    }

    void askForPage() {
        MessageWriter request =
                Calls.begin(new MessageWriter(), MessageType.CHANGES).writeLong(epoch);
        PageHeader.writePosition(request, reader.position());
        ask(request, body -> {
            ChangesMessage page = ChangesMessage.read(body);
            if (page.changes().isEmpty() && page.floors().isEmpty()) {
                pass(page.header());
            } else {
                offload(() -> differing(page), keys -> fetch(page, keys));
            }
        });
    }

    private List<Key> differing(ChangesMessage page) throws IOException {
        here.data().raise(page.floors(), epoch);
        List<Key> keys = new ArrayList<>();
        Record record = new Record();
        try (StoreSession session = here.reader().session()) {
            for (ChangesMessage.Change change : page.changes()) {
                if (!RangeReader.digest(session, change.key(), record).covers(change.digest())) {
                    keys.add(change.key());
                }
            }
        }
        return keys;
    }

    private void fetch(ChangesMessage page, List<Key> keys) {
        if (keys.isEmpty()) {
            pass(page.header());
            return;
        }
        MessageWriter request = Calls.begin(new MessageWriter(), MessageType.FETCH)
                .writeLong(epoch)
                .writeLong(here.clock().nowHlc());
        List<Key> asked = RangeReader.writeKeys(request, keys);
        ask(request, body -> {
            List<Item> items = RangeReader.readRecords(body, asked);
            // Only the last page can name records whose proposals are still on their way here.
            int waitedMillis = page.header().next().equals(page.header().end()) ? 0 : PATIENCE_MILLIS;
            merge(items, waitedMillis, () -> fetch(page, keys.subList(items.size(), keys.size())));
        });
    }

    private void merge(List<Item> items, int waitedMillis, Runnable then) {
        if (waitedMillis >= (isUrgent.getAsBoolean() ? URGENT_PATIENCE_MILLIS : PATIENCE_MILLIS)) {
            offload(() -> here.data().accept(items, epoch), taken -> {
                if (taken.leftOut() == 0) {
                    then.run();
                } else {
                    fail();
                }
            });
            return;
        }
        offload(() -> missing(items), missing -> {
            int pauseMillis = Math.clamp(waitedMillis, 1, Transport.UNHURRIED_MILLIS);
            if (missing.isEmpty()) {
                then.run();
            } else {
                around.loop().schedule(() -> merge(missing, waitedMillis + pauseMillis, then), pauseMillis);
            }
        });
    }

    private List<Item> missing(List<Item> items) throws IOException {
        List<Item> missing = new ArrayList<>();
        Record held = new Record();
        try (StoreSession session = here.reader().session()) {
            for (Item item : items) {
                if (!RangeReader.read(session, item.key(), held).covers(item.record())) {
                    missing.add(item);
                }
            }
        }
        return missing;
    }

    private void pass(PageHeader page) {
        hadAmnesia |= page.mayLackWrites();
        if (reader.pass(page, reader.position()).readThrough() == null) {
            askForPage();
        } else {
            told.accept(new Reached(reader.position(), page.isBroken(), page.watchVersion(), hadAmnesia));
        }
    }

    private void fail() {
        around.loop().execute(() -> told.accept(new Failed(reader.position())));
    }

    private void ask(MessageWriter request, Consumer<MessageReader> answered) {
        Consumer<MessageReader> replied = body -> {
            if (Refusal.read(memberId, body, here.ringView()) == null) {
                answered.accept(body);
            } else {
                fail();
            }
        };
        if (around.isStopped().getAsBoolean()
                || !around.calls().ask(memberId, request, CALL_TIMEOUT_MILLIS, replied, _ -> fail())) {
            fail();
        }
    }

    private <T> void offload(RangeRepair.Blocking<T> blocking, Consumer<T> then) {
        boolean isTaken = around.loop().offloadUrgent(() -> {
            try {
                T result = blocking.run();
                around.loop().execute(() -> then.accept(result));
            } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
                // The store has told its listener of a failed disk, and a new epoch is no fault. The caller pulls
                // again.
                fail();
            } catch (RuntimeException e) {
                fail();
                throw e;
            }
        });
        if (!isTaken) {
            fail();
        }
    }
}
