package io.ringtail.cluster.execution;

import io.ringtail.cluster.collection.PageSource;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Finds pages for the command that a thread runs. Confined to that thread.
 *
 * <p>A page never changes, so it needs no quorum: it is taken from the node's store, and only else from other replicas.
 * A page that is nowhere has usually just been freed, and the command starts again with the newer root. If that goes
 * on, the command keeps writers out, then asks more replicas, and then fails.
 */
final class PageFetches implements PageSource {
    private static final int MISSED_MAX = 6;

    /** A command that has waited for more pages is a scan. It fetches them in batches, and keeps the section. */
    private static final int FETCHED_SINGLY_MAX = 12;

    private final RunContext context;

    PageFetches(RunContext context) {
        this.context = context;
    }

    @Override
    public void read(Key collection, Key page, Record into) {
        Overlay overlay = context.overlay;
        JobFindings findings = context.client().findings();
        ClientState client = context.client();
        CriticalSection section = context.section;
        if (overlay.changes().touch(page) || overlay.bulk.find(page) != null) {
            overlay.read(page, into, ValuePart.ALL);
        } else if (overlay.isAlone()) {
            boolean othersWait = section.mayBlock() && section.isHeld();
            if (othersWait && findings.fetchedPages() < FETCHED_SINGLY_MAX && !readHere(page, into, false)) {
                findings.countFetchedPage();
                section.doOutside(page, cold -> readHere(cold, new Record(), true));
            }
            overlay.read(page, into, ValuePart.ALL);
        } else if (!readHere(page, into, section.mayBlock())) {
            boolean isScan = section.mayBlock() || findings.fetchedPages() > FETCHED_SINGLY_MAX;
            boolean hasLocks = client.intent.writes() || findings.isOvertaken() || overlay.bulk.isInBackground();
            if (isScan && !hasLocks && !context.isReplicaOf(collection)) {
                findings.lacksPages();
                throw Pause.LATER.restart();
            }
            if (!section.mayBlock() && !(client.isPlaced() && overlay.expect(page))) {
                findings.countFetchedPage();
                client.fetched.want(ValuePart.ALL);
                throw Reroute.FETCH.restart();
            }
            overlay.read(page, into, ValuePart.ALL);
        }
    }

    private boolean readHere(Key page, Record into, boolean mayWait) {
        try {
            return context.reader.tryRead(page, into, ValuePart.ALL, mayWait) && into.isLive(0);
        } catch (UncheckedIOException e) {
            // The read that follows asks other replicas, or reports the damage.
            return false;
        }
    }

    @Override
    public boolean fetchesTogether(Key collection) {
        if (context.overlay.isAlone()) {
            return false;
        }
        return context.section.mayBlock()
                ? !context.isReplicaOf(collection)
                : context.client().findings().fetchedPages() > FETCHED_SINGLY_MAX;
    }

    @Override
    public void readsMuch() {
        if (!context.client().intent.writes() && !context.client().staysOnLoop() && !context.section.isHeld()) {
            context.section.checkMayWait();
        }
    }

    @Override
    public RuntimeException missing() {
        context.client().findings().countMissedPage();
        if (context.client().findings().missedPages() < MISSED_MAX
                && !(context.overlay.isAlone() && context.section.isHeld())) {
            return Pause.LATER.restart();
        }
        return context.overlay.isAlone()
                ? new UncheckedIOException(new IOException("a part of this key's value is missing from the store"))
                : new QuorumException("NOREPLICAS none of the replicas that answer has a part of this key's value");
    }

    @Override
    public long floor(int database) {
        return context.session.floor(database);
    }
}
