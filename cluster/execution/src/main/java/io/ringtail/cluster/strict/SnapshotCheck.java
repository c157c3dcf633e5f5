package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetched;
import io.ringtail.cluster.fetch.FetchedRecord;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.replication.EntryLog;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that a read without locks shows one moment. One record that a majority has shown always does.
 *
 * <ul>
 *   <li>Records from this node's store do, if no entry came between them. Other replicas confirm them afterwards.
 *   <li>Fetched records do, if their replicas have held them since before the command asked. Each record was then
 *       committed before that moment, and a majority knew of no later one after it.
 *   <li>They also do if a second read of all finds the same versions. Otherwise the command takes locks.
 *   <li>A key that has expired may be alive by another node's clock. So the command goes to the leader, which
 *       deletes the key if it has expired there. Only where disks stay full does this node's clock decide, so that
 *       reads go on.
 * </ul>
 *
 * <p>One for each event loop; confined to it.
 */
public final class SnapshotCheck {

    private final RunContext context;
    private final LocalShards local;
    private final EntryLog log;
    private boolean isWatching;
    private long changesBefore;
    private int shownCount;
    private @Nullable FetchedRecord firstFetched;
    private boolean hasSeveral;
    private boolean hasChanged;
    private boolean areOfFirstMoment;
    private boolean hasExpiredKey;

    public SnapshotCheck(RunContext context, Leadership leadership) {
        this.context = context;
        this.local = leadership.local;
        this.log = leadership.log;
    }

    public void begin(boolean watches) {
        isWatching = watches && local.isActive() && !context.client().intent.writes();
        changesBefore = log.changeCount();
        shownCount = 0;
        firstFetched = null;
        hasSeveral = false;
        hasChanged = false;
        areOfFirstMoment = true;
        hasExpiredKey = false;
    }

    private boolean isWatched(Key key) {
        return isWatching && local.shards().isStrict(key, context.client().readLevel(), false);
    }

    /** The command has read a record: from this node's store if the entry is null. */
    public void read(Key key, Record record, @Nullable FetchedRecord entry) {
        ClientState client = context.client();
        if (record.hasEnds() && (client.isLed() || isWatched(key)) && hasExpired(key, record)) {
            hasExpiredKey = true;
            if (client.isLed()) {
                client.fetched.expired.add(
                        entry != null ? entry.key : new Key().setEncoded(key.bytes(), 0, key.size()));
            }
        }
        if (entry == null) {
            shownCount++;
        } else if (isWatched(key) && !MemberKeys.isOfTree(key)) {
            firstFetched = firstFetched == null ? entry : firstFetched;
            hasSeveral |= entry != firstFetched;
            hasChanged |= entry.hasChanged();
            areOfFirstMoment &= entry.isOfFirstMoment();
        }
    }

    /** The command has walked elements. Each change of an element changes its header. */
    public void walked() {
        hasSeveral |= firstFetched != null;
        areOfFirstMoment = false;
    }

    private boolean hasExpired(Key key, Record record) {
        long nowMillis = context.section.nowMillis();
        // In this order: a record shows what it holds at the moment asked for last.
        boolean wasLive = record.isLive(0);
        return !record.isLive(nowMillis)
                && wasLive
                && !key.hasSubkey()
                && !context.keepsSiblings.test(key)
                && local.mayBeWritten(key)
                && !local.has(Flaw.END_NOT_WRITTEN);
    }

    /** The handler has ended. Restarts the command unless its reply may stand. */
    public void end() {
        ClientState client = context.client();
        if (!isWatching) {
            return;
        }
        if (hasExpiredKey || (hasSeveral && hasChanged)) {
            client.findings().lockReads();
            throw Reroute.LOCK.restart();
        }
        boolean isTorn = shownCount > 1 && !context.section.isHeld() && log.hasChangedSince(changesBefore);
        boolean isMixed = shownCount > 0 && firstFetched != null;
        boolean isUnproven = hasSeveral && !areOfFirstMoment && !client.fetched.isVerified();
        if ((isTorn || isMixed || isUnproven) && !local.has(Flaw.MOMENT_UNCHECKED)) {
            throw client.fetched.miss(new Fetched.Missing.Verification());
        }
    }
}
