package io.ringtail.cluster.scan;

import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Members of sets in which a scan has met far more that is no more than what is there: of queues, and of sets that are
 * deleted and filled again and again. Whoever asks next need not scan past all that. All members of a small set are
 * kept, of a larger one some.
 *
 * <p>Only for a node that is alone. An entry is right for as long as the set has the header that it was made by: every
 * change of members, deletion or end writes the header under a later version. So nothing has to be told of what becomes
 * of a set, and what is kept here can be lost at any time. Fields of a hash also go when they expire, which writes
 * nothing. So an entry ends when the first of its members expires.
 *
 * <p>A set may change while it is scanned. A {@link Learning} notes what changes meanwhile, and corrects what the scan
 * has found.
 *
 * <p>One for all threads. Safe for concurrent use; what it gives out never changes. At most {@value #SETS_MAX} sets of
 * {@value #BYTES_MAX} bytes, and {@value #ALL_BYTES_MAX} bytes in all.
 */
public final class KnownMembers {
    /** Members of one set. */
    public static final int MEMBERS_MAX = 2048;

    /** Records passed in vain beyond which a set is worth it, if they are more than its members. */
    public static final int PASSED_MIN = 256;

    private static final int SETS_MAX = 64;
    private static final int BYTES_MAX = 2 << 20;
    private static final int ALL_BYTES_MAX = 16 << 20;
    /** What an array and its place take beside the member. */
    private static final int MEMBER_OVERHEAD = 32;

    /** Changes that are left for the exclusive section. */
    private static final int FEW_CHANGES = 256;

    private static final ElementChanges NO_CHANGES = new ElementChanges();

    /**
     * @param members in the order of sets; not to be changed
     * @param areAll whether the set has no others
     * @param bytes what the entry takes
     * @param untilMillis no member expires earlier
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(long headerHlc, byte[][] members, boolean areAll, int bytes, long untilMillis) {}

    private final Map<ByteBuffer, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final List<Learning> learnings = new ArrayList<>();
    /**
     * Called now and then by whoever scans a set past what was in it, so that tests can look who has to wait meanwhile.
     */
    private volatile Runnable whileScanning = () -> {};

    private int allBytes;
    /** Whether nothing is known, and nobody is learning anything. */
    private volatile boolean isIdle = true;

    public Runnable whileScanning() {
        return whileScanning;
    }

    public void whileScanning(Runnable probe) {
        whileScanning = probe;
    }

    public static boolean isWorthwhile(int passed, int members) {
        return passed >= PASSED_MIN && passed > members && members <= MEMBERS_MAX;
    }

    /**
     * Members of the set at a key, in their order: all, or at least as many as wanted; null when so many are not known.
     * Not to be changed.
     */
    public byte @Nullable [][] some(Key key, Record header, int wanted, long nowMillis) {
        Entry entry = entry(key, header, nowMillis);
        return entry == null || !entry.areAll && entry.members.length < wanted ? null : entry.members;
    }

    private @Nullable Entry entry(Key key, Record header, long nowMillis) {
        if (isIdle) {
            return null;
        }
        synchronized (this) {
            Entry entry = entries.get(name(key));
            if (entry != null && entry.untilMillis <= nowMillis) {
                remove(name(key));
                return null;
            }
            return entry == null || entry.headerHlc != header.maxHlc() ? null : entry;
        }
    }

    /**
     * Notes all members that a set has. The caller is in the exclusive section, and knows that the header is still the
     * one by which they were found.
     */
    public synchronized void learn(Key key, Record header, MemberCursor.Members members) {
        put(copyOfName(key), header.maxHlc(), MemberOrder.sorted(members.list), true, members.firstEndMillis());
    }

    /**
     * Begins to note what changes in a set that is about to be scanned. The caller is in the exclusive section, and
     * calls {@link #forget} in the end.
     *
     * @param header as it is now
     */
    public synchronized Learning begin(Key key, Record header) {
        Learning learning = new Learning(copyOfName(key), header.maxHlc());
        learnings.add(learning);
        isIdle = false;
        return learning;
    }

    /**
     * Notes what a scan has found, for whoever asks next. Called outside of the exclusive section, or by who holds it.
     * What changes is noted until {@link #forget} is called.
     */
    public void found(Learning learning, MemberCursor.Members found) {
        byte[][] members = MemberOrder.sorted(found.list);
        synchronized (this) {
            learning.found = members;
            learning.areAll = !found.isEnough();
            learning.untilMillis = Math.min(learning.untilMillis, found.firstEndMillis());
        }
        settle(learning);
        synchronized (this) {
            if (learning.isLost) {
                return;
            }
            learning.correct(learning.takeChanges());
            Entry before = entries.get(learning.name);
            if (learning.areAll
                    || before == null
                    || before.headerHlc != learning.headerHlc
                    || !before.areAll && before.members.length < learning.found.length) {
                put(learning.name, learning.headerHlc, learning.found, learning.areAll, learning.untilMillis);
            }
        }
    }

    /**
     * Corrects what a scan has {@linkplain #found found} by what has changed since, so that little is left to be done
     * within the exclusive section. Those who change the set do not wait for it.
     */
    public void settle(Learning learning) {
        while (true) {
            Map<ByteBuffer, Boolean> changes;
            synchronized (this) {
                if (learning.changes.size() <= FEW_CHANGES) {
                    return;
                }
                changes = learning.takeChanges();
            }
            // Nobody else changes what was found.
            learning.correct(changes);
        }
    }

    /** Whether {@link #now} is likely to know as many members as wanted. */
    public synchronized boolean isOfUse(Learning learning, int wanted, long nowMillis) {
        return !learning.isLost
                && nowMillis < learning.untilMillis
                && (learning.areAll || learning.found.length >= wanted);
    }

    /**
     * What a scan has {@linkplain #found found}, as it is now: all members, or at least as many as wanted. The caller
     * is in the exclusive section.
     *
     * @param header as it is now
     * @return in the order of sets, not to be changed; null when so many are not known
     */
    public synchronized byte @Nullable [][] now(Learning learning, Record header, int wanted, long nowMillis) {
        if (learning.isLost || learning.headerHlc != header.maxHlc() || learning.untilMillis <= nowMillis) {
            return null;
        }
        learning.correct(learning.takeChanges());
        return learning.areAll || learning.found.length >= wanted ? learning.found : null;
    }

    /** Lets go of all sets, as if others had taken their places, and of what scans have found. */
    public synchronized void forgetAll() {
        entries.clear();
        learnings.forEach(learning -> learning.isLost = true);
        allBytes = 0;
        isIdle = learnings.isEmpty();
    }

    /** What has changed since the scan began is not wanted any more. */
    public synchronized void forget(Learning learning) {
        boolean ignored = learnings.remove(learning);
        isIdle = entries.isEmpty() && learnings.isEmpty();
    }

    /**
     * Notes what has become of a set that is known. The caller is in the exclusive section.
     *
     * @param before the greatest time in the header when the change began; after, when it had been made
     * @param begins whether the set has no other members
     */
    public void changed(Key key, long before, long after, ElementChanges made, boolean begins) {
        if (isIdle) {
            return;
        }
        int count = made.count();
        synchronized (this) {
            ByteBuffer name = name(key);
            Entry entry = entries.get(name);
            boolean isLearned = isLearned(name);
            if (entry == null && !isLearned) {
                return;
            }
            Map<ByteBuffer, Boolean> changes = new HashMap<>();
            long untilMillis = Long.MAX_VALUE;
            for (int i = 0; i < count; i++) {
                changes.put(ByteBuffer.wrap(made.name(i)), made.kind(i) != ElementChanges.Kind.REMOVE);
                untilMillis = made.endMillis(i) == 0 ? untilMillis : Math.min(untilMillis, made.endMillis(i));
            }
            for (int i = 0; isLearned && i < learnings.size(); i++) {
                if (learnings.get(i).name.equals(name)) {
                    learnings.get(i).changed(before, after, changes, begins, untilMillis);
                }
            }
            if (entry == null) {
                return;
            }
            if (!begins && entry.headerHlc != before || count > MEMBERS_MAX) {
                remove(name);
                return;
            }
            byte[][] held = begins ? new byte[0][] : entry.members;
            boolean areAll = begins || entry.areAll;
            // What was added is not known to be there unless all are.
            changes.values().removeIf(isAdded -> isAdded && !areAll);
            if (!changes.isEmpty()) {
                held = with(held, changes);
            }
            put(copyOfName(key), after, held, areAll, begins ? untilMillis : Math.min(untilMillis, entry.untilMillis));
        }
    }

    private boolean isLearned(ByteBuffer name) {
        for (int i = 0; i < learnings.size(); i++) {
            if (learnings.get(i).name.equals(name)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The header has changed, and no member has: the set ends at another time. The caller is in the exclusive section.
     */
    public void keep(Key key, long before, long after) {
        changed(key, before, after, NO_CHANGES, false);
    }

    /**
     * What becomes of a set while it is scanned, and until what was found has been used. Guarded by the {@link
     * KnownMembers} that it is of.
     */
    public static final class Learning {
        /** Bytes of changes that are noted during one scan. */
        private static final int CHANGES_BYTES_MAX = 16 << 20;
        /** What a change takes beside the member. */
        private static final int CHANGE_OVERHEAD = 128;

        private final ByteBuffer name;
        /** Whether a member is there, of all that have been added or removed since the scan began. */
        private Map<ByteBuffer, Boolean> changes = new HashMap<>();

        private byte[][] found = {};
        /** Whether the set had no others. */
        private boolean areAll;

        private long headerHlc;
        /** No member that was found or added expires earlier. */
        private long untilMillis = Long.MAX_VALUE;

        private int changesBytes;
        /** Whether the set has no members but those in {@link #changes}. */
        private boolean hasBegunAnew;
        /** Whether it cannot be told any more what the set has. */
        private boolean isLost;

        private Learning(ByteBuffer name, long headerHlc) {
            this.name = name;
            this.headerHlc = headerHlc;
        }

        private void changed(long before, long after, Map<ByteBuffer, Boolean> made, boolean begins, long endMillis) {
            untilMillis = Math.min(untilMillis, endMillis);
            if (begins) {
                changes.clear();
                changesBytes = 0;
                hasBegunAnew = true;
                isLost = false;
            } else if (before != headerHlc) {
                isLost = true;
            }
            headerHlc = after;
            for (Map.Entry<ByteBuffer, Boolean> change : made.entrySet()) {
                if (changes.put(change.getKey(), change.getValue()) == null) {
                    changesBytes += change.getKey().remaining() + CHANGE_OVERHEAD;
                }
            }
            isLost |= changesBytes > CHANGES_BYTES_MAX;
            if (isLost) {
                changes.clear();
            }
        }

        private Map<ByteBuffer, Boolean> takeChanges() {
            if (hasBegunAnew) {
                hasBegunAnew = false;
                found = new byte[0][];
                areAll = true;
            }
            Map<ByteBuffer, Boolean> taken = changes;
            if (!taken.isEmpty()) {
                changes = new HashMap<>();
                changesBytes = 0;
            }
            return taken;
        }

        private void correct(Map<ByteBuffer, Boolean> taken) {
            if (!taken.isEmpty()) {
                found = with(found, taken);
            }
        }
    }

    /**
     * Members as they are after changes, by whether each is there now. Beside the changes that costs a copy of the
     * references.
     */
    private static byte[][] with(byte[][] members, Map<ByteBuffer, Boolean> changes) {
        byte[][] changed = MemberOrder.sorted(
                changes.keySet().stream().map(ByteBuffer::array).toList());
        byte[][] now = new byte[members.length + changed.length][];
        int count = 0;
        int at = 0;
        for (byte[] member : changed) {
            int index = Arrays.binarySearch(members, at, members.length, member, MemberOrder::compare);
            int to = index >= 0 ? index : -index - 1;
            System.arraycopy(members, at, now, count, to - at);
            count += to - at;
            if (Boolean.TRUE.equals(changes.get(ByteBuffer.wrap(member)))) {
                now[count++] = member;
            }
            at = index >= 0 ? to + 1 : to;
        }
        System.arraycopy(members, at, now, count, members.length - at);
        return Arrays.copyOf(now, count + members.length - at);
    }

    /** Keeps what fits in: of a set with more, some. The caller holds the monitor. */
    private void put(ByteBuffer name, long headerHlc, byte[][] members, boolean areAll, long untilMillis) {
        remove(name);
        int bytes = name.remaining() + MEMBER_OVERHEAD;
        int count = 0;
        while (count < Math.min(members.length, MEMBERS_MAX)
                && bytes + members[count].length + MEMBER_OVERHEAD <= BYTES_MAX) {
            bytes += members[count++].length + MEMBER_OVERHEAD;
        }
        boolean areAllKept = areAll && count == members.length;
        if (count > 0 || areAllKept) {
            byte[][] kept = count == members.length ? members : Arrays.copyOf(members, count);
            entries.put(name, new Entry(headerHlc, kept, areAllKept, bytes, untilMillis));
            allBytes += bytes;
        }
        while (entries.size() > SETS_MAX || allBytes > ALL_BYTES_MAX) {
            remove(entries.keySet().iterator().next());
        }
        isIdle = entries.isEmpty() && learnings.isEmpty();
    }

    private void remove(ByteBuffer name) {
        Entry entry = entries.remove(name);
        if (entry != null) {
            allBytes -= entry.bytes;
            isIdle = entries.isEmpty() && learnings.isEmpty();
        }
    }

    private static ByteBuffer name(Key key) {
        return ByteBuffer.wrap(key.bytes(), 0, key.size());
    }

    private static ByteBuffer copyOfName(Key key) {
        return ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size()));
    }
}
