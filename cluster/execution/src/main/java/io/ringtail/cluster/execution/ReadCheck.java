package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.ReadVersions;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;

/** Finds out whether a writer has come between the reads of a command that holds no lock. Confined to its thread. */
public final class ReadCheck {
    private final LocalCoordinator node;
    private final RunContext context;
    private final Overlay overlay;
    private long awaitedStamp;

    ReadCheck(LocalCoordinator node, RunContext context) {
        this.node = node;

        this.context = context;
        this.overlay = context.overlay;
    }

    void awaitWriter() {
        if (overlay.isAlone()) {
            awaitedStamp = node.lock.await(context.section.stripes());
        }
    }

    /** Whether another thread may have written since {@link Execution#awaitExclusive}, on a node alone. */
    public boolean hasMetWriter() {
        return overlay.isAlone()
                && !context.section.isHeld()
                && node.lock.wasEnteredSince(awaitedStamp, context.section.stripes());
    }

    /** Whether the command has read an inode that its key may not name any more. */
    public boolean hasPointerMoved() {
        return overlay.followed.isSet()
                && (overlay.isAlone() ? hasMetWriter() : context.section.mayBlock())
                && !overlay.followed.isUnchangedIn(overlay.source());
    }

    /** @param notesVersions on a worker: whether the versions of the strict keys that the command reads are noted */
    public void begin(boolean notesVersions) {
        overlay.followed.clear();
        if (notesVersions) {
            overlay.noteVersions(new ReadVersions(this::isReadStrictly, this::awaitWriter));
        }
    }

    private boolean isReadStrictly(Key key) {
        Peers peers = context.peers;
        return peers == null
                || overlay.isAlone()
                || peers.local().isLed(key, context.client().readLevel(), false);
    }

    /** Reads the noted keys again. True if none were noted. */
    public boolean areVersionsUnchanged() {
        ReadVersions noted = overlay.versions();
        return noted == null || noted.areUnchanged(overlay.source()::expect, this::readLatest);
    }

    private void readLatest(Key key, Record into) {
        overlay.source().read(key, into, ValuePart.NONE);
        if (!overlay.isAlone() || !into.isLive(0) || !into.showsCollection()) {
            return;
        }
        // A write-back between the two steps would hide the changes of a resident tree from both.
        node.store.writeLock().lock(Stripes.of(key));
        try {
            overlay.source().read(key, into, ValuePart.ALL);
            if (into.isLive(0) && into.showsCollection()) {
                overlay.residents().showLastChange(key, into, context.section.nowMillis());
            }
        } finally {
            node.store.writeLock().unlock();
        }
    }
}
