package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.HeldLocks;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives the messages of one command their place among the writes of a cluster. Made before the commit of a command that
 * has messages. Confined to the command's event loop.
 *
 * <p>A message counts as the last write of its command: it joins the client's {@link WriteGroup} until the nodes of its
 * subscribers have it. The order follows from three rules:
 *
 * <ol>
 *   <li>The reply waits for the group. So does a later command of the client that goes to another node.
 *   <li>A command whose messages are heard commits only when the client's earlier writes have ended.
 *   <li>If it changes keys, it has their locks alone, and keeps them until the group is done. The client's later
 *       commands wait meanwhile, so the group holds nothing that could be waiting for these locks.
 * </ol>
 *
 * <p>Sorting messages by time at the subscriber would not do. Two pipelines may commit on two keys in opposite orders,
 * and then no order of their events is right for both the keys and the clients.
 */
public final class Publication implements HeldLocks.Publisher {
    private final Overlay overlay;
    private final ClientState client;

    /** Whether the command is committed, and rule 3 holds for it. */
    private boolean keepsLocks;

    /** Whether the command's entry will never take effect. */
    private boolean isVoid;

    private boolean isOrdered;

    public Publication(Execution execution) {
        this.overlay = execution.overlay;
        this.client = execution.client();
    }

    /**
     * Restarts the command unless it may commit by rules 2 and 3.
     *
     * @param mayLock false while a member is up that would run a forwarded command without its events
     */
    public void order(boolean mayLock) {
        JobFindings findings = client.findings();
        boolean lacksLocks =
                mayLock && !findings.has(Finding.NEEDS_LOCKS) && overlay.hasChanges() && !client.isLocked();
        if (lacksLocks) {
            findings.note(Finding.NEEDS_LOCKS);
            if (!client.isPlaced()) {
                findings.note(Finding.BLIND);
            }
        }
        if (lacksLocks || !client.pending.mayPublish()) {
            findings.note(Finding.FOLLOWS_EARLIER_WRITES);
            throw Reroute.ORDER.restart();
        }
        isOrdered = true;
        client.locks.publishes(this);
    }

    /** Before the commit. A key may come several times, may be an element, and is valid during the call. */
    public void eachChangedKey(Consumer<Key> consumer) {
        overlay.eachChangedKey(consumer);
    }

    /** Before the commit: whether the record of some key that passes a test is staged. */
    public boolean changesKey(Predicate<Key> test) {
        return overlay.changes().hasKey(test);
    }

    /** Before the commit: whether the command clears a database. */
    public boolean clears() {
        return overlay.changes().clears();
    }

    /**
     * After the commit: calls back when the command's writes have ended, which may be at once.
     *
     * @param send given the group that its messages are to join
     */
    public void whenWritten(Consumer<WriteGroup> send) {
        WriteGroup group = client.group();
        if (isOrdered && (client.isLed() || client.isLocked())) {
            keepsLocks = true;
            client.locks.keepUntilWritten();
            client.pending.raiseBarrier(group);
        }
        if (waits()) {
            group.beforeDone(() -> send.accept(group));
        } else {
            send.accept(group);
        }
    }

    /** After the commit: whether writes of the client are under way. */
    public boolean waits() {
        return !client.pending.mayPublish();
    }

    @Override
    public boolean keepsLocks() {
        return keepsLocks;
    }

    @Override
    public void voided() {
        isVoid = true;
    }

    /** Whether it is certain that the command has changed nothing, and is answered with an error. */
    public boolean isVoid() {
        return isVoid;
    }
}
