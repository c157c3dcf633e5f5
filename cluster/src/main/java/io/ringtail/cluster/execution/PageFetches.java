package io.ringtail.cluster.execution;

import io.ringtail.cluster.collection.PageSource;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds pages for the command that a thread runs. Confined to that thread.
 *
 * <p>A page never changes, so it needs no quorum: it is taken from the node's store, and only else from other replicas.
 * A page that is nowhere has usually just been freed, and the command starts again with the newer root. If that goes
 * on, the command keeps writers out, then asks more replicas, and then fails.
 */
final class PageFetches implements PageSource {
    private static final int MISSED_UNTIL_QUORUM = 3;
    private static final int MISSED_UNTIL_ALL = 5;
    private static final int MISSED_MAX = 6;

    /** A command that has waited for more pages is a scan. It fetches them in batches, and keeps the section. */
    private static final int FETCHED_SINGLY_MAX = 12;

    private final Execution execution;

    PageFetches(Execution execution) {
        this.execution = execution;
    }

    /** The level at which the client's command fetches records now. */
    static @Nullable ConsistencyLevel readLevel(ClientState client) {
        int missed = client.findings().missedPages();
        if (missed < MISSED_UNTIL_QUORUM || Objects.equals(client.fetchLevel(), ConsistencyLevel.ALL)) {
            return client.fetchLevel();
        }
        return missed < MISSED_UNTIL_ALL ? ConsistencyLevel.QUORUM : ConsistencyLevel.ALL;
    }

    @Override
    public void read(Key collection, Key page, Record into) {
        Overlay overlay = execution.overlay;
        JobFindings findings = execution.client.findings();
        JobPlacement placement = execution.client.placement;
        CriticalSection section = execution.section;
        if (overlay.changes().touch(page)) {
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
            if (isScan && !placement.writes() && !findings.isOvertaken() && !execution.isReplicaOf(collection)) {
                findings.lacksPages();
                throw Restart.Reason.LATER.restart();
            }
            if (!section.mayBlock() && !(placement.isPlaced() && overlay.expect(page))) {
                findings.countFetchedPage();
                placement.want(ValuePart.ALL);
                throw Restart.Reason.FETCH.restart();
            }
            overlay.read(page, into, ValuePart.ALL);
        }
    }

    private boolean readHere(Key page, Record into, boolean mayWait) {
        try {
            return execution.reader.tryRead(page, into, ValuePart.ALL, mayWait) && into.isLive(0);
        } catch (UncheckedIOException e) {
            // The read that follows asks other replicas, or reports the damage.
            return false;
        }
    }

    @Override
    public boolean fetchesTogether() {
        return !execution.overlay.isAlone() && execution.client.findings().fetchedPages() > FETCHED_SINGLY_MAX;
    }

    @Override
    public void readsMuch() {
        if (!execution.client.placement.writes() && !execution.client.staysOnLoop && !execution.section.isHeld()) {
            execution.section.checkMayWait();
        }
    }

    @Override
    public RuntimeException missing() {
        execution.client.findings().countMissedPage();
        if (execution.client.findings().missedPages() < MISSED_MAX
                && !(execution.overlay.isAlone() && execution.section.isHeld())) {
            return Restart.Reason.LATER.restart();
        }
        return new QuorumException(
                execution.overlay.isAlone()
                        ? "ERR a part of this key's value is missing from the store"
                        : "NOREPLICAS none of the replicas that answer has a part of this key's value");
    }

    @Override
    public long floor(int database) {
        return execution.store.floor(database);
    }
}
