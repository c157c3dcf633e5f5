package io.ringtail.cluster.collection;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How many fields one large hash has, and how many of them expire at each of the next moments. One scan fills it. From
 * then on it follows the clock, and the changes that this node makes. Safe for concurrent use.
 *
 * <p>The count belongs to a version of the hash's header, so a change that it has missed makes it useless and not
 * wrong. A change is told when it is staged, and may be dropped afterwards. So the last changes can be undone.
 *
 * <p>Invariants: (1) {@code count} has the fields that are live at {@code asOfMillis}; (2) {@code expiring} has those
 * of them that expire before {@code horizonMillis}.
 */
final class FieldCount {
    /** In place of an expiry: there is no such field. */
    static final long ABSENT = -1;

    /** Different expiries that are kept. The hash is scanned again when they have passed. */
    static final int EXPIRIES_MAX = 16_384;

    private static final int UNDONE_MAX = 256;
    private static final int CHANGED_AHEAD_MAX = 16_384;

    /** Each thread's clock stands still during its turn. A thread that is further behind gets no answer. */
    static final int LAG_MILLIS_MAX = 1000;

    /** Hints and repair may bring fields without a new header, so no count is kept for long. */
    private static final int AGE_MILLIS_MAX = 60_000;

    /** The version while a change is being staged. */
    private static final long UNWRITTEN = 0;

    /** @param nextExpiryMillis no field expires earlier; {@link Long#MAX_VALUE} if none expires */
    record Tally(long count, long nextExpiryMillis) {}

    /** What becomes of one field. An expiry of 0 is never. */
    record Change(long nameHash, long expiryBeforeMillis, long expiryAfterMillis) {}

    private record Step(long versionBefore, List<Change> changes) {}

    private final long scannedMillis;
    private final TreeMap<Long, Integer> expiring = new TreeMap<>();
    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    private int undoableCount;
    private long version;
    private long count;
    private long asOfMillis;
    private long horizonMillis = Long.MAX_VALUE;

    /** The fields that have changed before the scan has reached them. Null when the scan has ended. */
    private @Nullable Set<Long> changedAhead = new HashSet<>();

    /** The hash of the field that the scan has met last, unsigned. */
    private long scannedHash;

    FieldCount(long version, long nowMillis) {
        this.version = version;
        this.scannedMillis = nowMillis;
        this.asOfMillis = nowMillis;
    }

    /** The scan has met a live field. Fields come in the order of their hashes. */
    synchronized void met(long nameHash, long expiryMillis) {
        scannedHash = nameHash;
        if (changedAhead == null || changedAhead.isEmpty() || !changedAhead.contains(nameHash)) {
            add(expiryMillis, 1);
        }
    }

    /** Returns what the scan has found, with the changes since it began. */
    synchronized Tally endScan() {
        changedAhead = null;
        return new Tally(count, nextExpiryMillis());
    }

    synchronized boolean isScanning() {
        return changedAhead != null;
    }

    /** A measure of its memory. */
    synchronized int weight() {
        return expiring.size() + undoableCount;
    }

    /** Returns null if the hash has to be scanned. */
    synchronized @Nullable Tally tally(long ofVersion, long nowMillis) {
        advance(nowMillis);
        boolean isOutdated = asOfMillis >= horizonMillis || asOfMillis - scannedMillis > AGE_MILLIS_MAX;
        if (isScanning() || isOutdated || asOfMillis - nowMillis > LAG_MILLIS_MAX) {
            return null;
        }
        long found = count;
        long nextMillis = nextExpiryMillis();
        long at = version;
        for (Iterator<Step> earlier = steps.descendingIterator(); at != ofVersion && earlier.hasNext(); ) {
            Step step = earlier.next();
            for (Change change : step.changes) {
                found += (isLive(change.expiryBeforeMillis) ? 1 : 0) - (isLive(change.expiryAfterMillis) ? 1 : 0);
                if (change.expiryBeforeMillis > asOfMillis) {
                    nextMillis = Math.min(nextMillis, change.expiryBeforeMillis);
                }
            }
            at = step.versionBefore;
        }
        return at == ofVersion ? new Tally(found, nextMillis) : null;
    }

    /**
     * Takes the changes of one command before they are written. {@link #written} follows.
     *
     * @return false if the count cannot follow, and is not to be used any more
     */
    synchronized boolean change(long versionBefore, List<Change> changes, long nowMillis) {
        advance(nowMillis);
        while (version != versionBefore && !steps.isEmpty()) {
            Step dropped = steps.removeLast();
            dropped.changes.forEach(change -> replace(change.expiryAfterMillis, change.expiryBeforeMillis));
            undoableCount -= dropped.changes.size() + 1;
            version = dropped.versionBefore;
        }
        if (version != versionBefore) {
            return false;
        }
        for (Change change : changes) {
            boolean isAhead = Long.compareUnsigned(change.nameHash, scannedHash) > 0;
            if (changedAhead != null && isAhead && changedAhead.add(change.nameHash)) {
                // The scan may meet the field before or after the change, so it passes over the field.
                add(change.expiryBeforeMillis, 1);
            }
            replace(change.expiryBeforeMillis, change.expiryAfterMillis);
        }
        steps.add(new Step(versionBefore, changes));
        undoableCount += changes.size() + 1;
        while (undoableCount > UNDONE_MAX) {
            undoableCount -= steps.removeFirst().changes.size() + 1;
        }
        version = UNWRITTEN;
        return changedAhead == null || changedAhead.size() <= CHANGED_AHEAD_MAX;
    }

    synchronized void written(long versionAfter) {
        version = versionAfter;
    }

    private long nextExpiryMillis() {
        return expiring.isEmpty() ? horizonMillis : expiring.firstKey();
    }

    private void advance(long nowMillis) {
        asOfMillis = Math.max(asOfMillis, nowMillis);
        Map.Entry<Long, Integer> first;
        while ((first = expiring.firstEntry()) != null && first.getKey() <= asOfMillis) {
            count -= first.getValue();
            expiring.pollFirstEntry();
        }
    }

    private boolean isLive(long expiryMillis) {
        return expiryMillis == 0 || expiryMillis > asOfMillis;
    }

    private void replace(long oldExpiryMillis, long newExpiryMillis) {
        add(oldExpiryMillis, -1);
        add(newExpiryMillis, 1);
    }

    private void add(long expiryMillis, int fields) {
        if (!isLive(expiryMillis)) {
            return;
        }
        count += fields;
        if (expiryMillis != 0 && expiryMillis < horizonMillis) {
            expiring.merge(expiryMillis, fields, (a, b) -> a + b == 0 ? null : a + b);
            if (expiring.size() > EXPIRIES_MAX) {
                horizonMillis = expiring.pollLastEntry().getKey();
            }
        }
    }
}
