package io.ringtail.cluster.changes;

import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves pages of this node's change list on one loop. Confined to the loop; the list is read on other threads. */
public final class ChangeServer {
    private static final int PAGE_BYTES = 64 << 10;

    /** What a reader wants to know of a page. */
    public interface Question<A> {
        /** Where the page begins. May wait for the disk. */
        default ChangePosition start(ChangeList list, ChangePosition asked) throws IOException {
            return asked;
        }

        /** May wait for the disk, unless the page has no names. */
        A answer(PageHeader header, ChangePage page) throws IOException;

        A refusal(String reason);
    }

    private final ChangeList list;
    private final RingView ringView;
    private final UnappliedKeys unapplied;
    private final Loop loop;

    /** With it, a reader that is up to date is answered without another thread. */
    private volatile ChangePage.@Nullable End lastEnd;

    public ChangeServer(ChangeList list, RingView ringView, UnappliedKeys unapplied, Loop loop) {
        this.list = list;
        this.ringView = ringView;
        this.unapplied = unapplied;
        this.loop = loop;
    }

    /**
     * An entry that this node has accepted may be acknowledged before it is stored here. So a page waits for such
     * entries, as a read does.
     *
     * @param then is told whether they were stored in time, maybe from within this call
     */
    public void awaitEntries(Consumer<Boolean> then) {
        if (unapplied.mayHave(0, -1)) {
            unapplied.await(0, -1, loop, then::accept);
        } else {
            then.accept(true);
        }
    }

    /** @param areEntriesStored what {@link #awaitEntries} has told */
    public <A> void serve(ChangePosition from, boolean areEntriesStored, Question<A> question, Consumer<A> told) {
        // Before the list is looked at: a replica that has just caught up must tell all that it has regained.
        boolean mayLackWrites = !areEntriesStored || !ringView.amnesia().isNone();
        ChangePage.End known = lastEnd;
        if (known != null && known.position().equals(from) && list.endsAt(known)) {
            told.accept(answer(question, mayLackWrites, () -> new ChangePage(false, List.of(), false, from, known)));
            return;
        }
        boolean isTaken = loop.offloadUrgent(() -> {
            A answer = answer(question, mayLackWrites, () -> list.read(question.start(list, from), PAGE_BYTES));
            loop.execute(() -> told.accept(answer));
        });
        if (!isTaken) {
            told.accept(question.refusal("too many requests wait for the disk"));
        }
    }

    private interface PageSource {
        ChangePage read() throws IOException;
    }

    private <A> A answer(Question<A> question, boolean mayLackWrites, PageSource source) {
        try {
            ChangePage page = source.read();
            lastEnd = page.end();
            return question.answer(PageHeader.of(page, mayLackWrites), page);
        } catch (IOException | UncheckedIOException e) {
            return question.refusal("the replica cannot list its changes: " + e.getMessage());
        }
    }
}
