package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.ring.Datacenters;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One key being read from several replicas: who was asked, who has answered with which versions, and the merge of the
 * records that have come.
 *
 * <p>Made and taken back by {@link Reads}; pooled. Confined to the loop. It is the state and the counting;
 * {@link Reads} acts on it.
 *
 * <p>Invariant: answers to an attempt that has been given up are told by its number and not counted.
 */
final class ReadOperation {
    static final byte NOT_ASKED = 0;
    static final byte ASKED = 1;
    /** Answered with versions that the merge may or may not cover. */
    static final byte ANSWERED = 2;
    static final byte FAILED = 3;
    /** Is given the merge without having answered. */
    static final byte GIVEN = 4;

    /** Why a read may need more answers than a majority. */
    static final String CATCHING_UP = "a replica may have forgotten writes, and has not caught up yet";

    /** Told when a repair of the present attempt ends. */
    private final Consumer<ReadOperation> repairs;

    final Key key = new Key();
    final ReadMerge merge = new ReadMerge();

    /** In order of preference, the nearest first. */
    long[] candidates = new long[WriteTally.USUAL_TARGETS];
    byte[] states = new byte[candidates.length];
    Digest[] digests = Stream.generate(Digest::new).limit(candidates.length).toArray(Digest[]::new);
    /** Those whose record is wanted again, whole. */
    boolean[] fetching = new boolean[candidates.length];
    /** Those whose record has come, and is part of the merge. Of records with siblings their versions do not tell. */
    boolean[] given = new boolean[candidates.length];
    /** Those that were asked for versions only. */
    boolean[] tellsVersions = new boolean[candidates.length];

    /** Those that may have forgotten writes, and for which one more answer is {@link #needed}. */
    private boolean[] isMadeUpFor = new boolean[candidates.length];

    /** Whether the answers are to be those of a majority that remembers everything, or else of all replicas. */
    private boolean needsMemory;

    /** The part of the requirement that a candidate counts for. Kept where there are parts. */
    byte[] partOf = new byte[candidates.length];

    /** What has to be met data center by data center; null when all answers are one count, {@link #needed}. */
    @Nullable Requirement parts;
    /**
     * By part: what has to answer, in a sloppy keyspace maybe fewer than the level asks for; and who is known to hold
     * what is answered.
     */
    int[] neededOf = new int[2];

    private int[] holdersOf = new int[2];
    /** Of one data center or several, by what the parts are called; null when it is about all replicas. */
    @Nullable Requirement asked;
    @Nullable Datacenters datacenters;

    int candidateCount;
    private int nextCandidate;
    int needed;
    /** What is {@link #needed} of replicas that remember everything. */
    private int neededAtLeast;

    int replicas;
    /**
     * While the partition is handed over, whichever way that ends, later reads ask the replicas of one side only: what
     * each side has to have of what is answered. Null when it is not.
     */
    @Nullable BothSides sides;

    /** A repair was refused: the topology has changed since the read was planned. */
    boolean otherEpoch;

    int answered;
    int outstanding;
    /** How many of the answers are of before the read; negative if one has been replaced since. */
    int unchanged;
    int attempt;
    /** How many reads this has been. */
    int uses;
    /** Of the ring that it was planned on. */
    long epoch;
    /**
     * Whether the listener can do without a large value: its replicas are asked for records without it, until they turn
     * out to differ.
     */
    boolean leavesValue;

    /** Whether replicas first wait for the entries that they have accepted. */
    boolean isStrict;
    boolean repairing;
    int holders;
    int repairsPending;
    boolean ended;
    boolean timedOut;
    long deadlineNanos;
    @Nullable String reason;
    @Nullable ConsistencyLevel level;
    @Nullable ReadListener listener;
    @Nullable RequestTrace trace;

    ReadOperation(Consumer<ReadOperation> repairs) {
        this.repairs = repairs;
    }

    void begin(
            Key key, @Nullable ConsistencyLevel level, boolean leavesValue, ReadListener listener, long deadlineNanos) {
        this.key.setEncoded(key.bytes(), 0, key.size());
        this.level = level;
        this.leavesValue = leavesValue;
        this.listener = listener;
        this.deadlineNanos = deadlineNanos;
        trace = listener.trace();
    }

    void note(long memberId, String what, @Nullable String detail) {
        if (trace != null) {
            trace.note(memberId, what, detail);
        }
    }

    void beginPlan(long epoch, boolean needsMemory, boolean isStrict, @Nullable BothSides sides) {
        this.needsMemory = needsMemory;
        this.epoch = epoch;
        this.isStrict = isStrict;
        this.sides = sides;
    }

    void addCandidate(long memberId) {
        if (candidateCount == candidates.length) {
            int capacity = 2 * candidateCount;
            candidates = Arrays.copyOf(candidates, capacity);
            states = Arrays.copyOf(states, capacity);
            fetching = Arrays.copyOf(fetching, capacity);
            given = Arrays.copyOf(given, capacity);
            tellsVersions = Arrays.copyOf(tellsVersions, capacity);
            isMadeUpFor = Arrays.copyOf(isMadeUpFor, capacity);
            partOf = Arrays.copyOf(partOf, capacity);
            digests = Arrays.copyOf(digests, capacity);
            for (int i = candidateCount; i < capacity; i++) {
                digests[i] = new Digest();
            }
        }
        candidates[candidateCount] = memberId;
        states[candidateCount] = NOT_ASKED;
        given[candidateCount] = false;
        isMadeUpFor[candidateCount] = false;
        tellsVersions[candidateCount] = false;
        fetching[candidateCount++] = false;
    }

    void sortCandidates(Nearness nearness, Ring ring) {
        for (int i = 1; i < candidateCount; i++) {
            long moved = candidates[i];
            double cost = nearness.cost(ring, moved);
            int at = i;
            while (at > 0 && nearness.cost(ring, candidates[at - 1]) > cost) {
                candidates[at] = candidates[at - 1];
                at--;
            }
            candidates[at] = moved;
        }
    }

    /** Counts all answers as one. The first {@code needed} candidates are asked at once. */
    void require(int needed, int replicas) {
        this.needed = needed;
        neededAtLeast = needed;
        this.replicas = replicas;
        nextCandidate = needed;
    }

    /** Counts answers by data center. The candidates must be sorted, and {@code reachable} counts them by part. */
    void require(Ring ring, Requirement requirement, int[] reachable) {
        asked = requirement;
        datacenters = ring.datacenters();
        if (requirement.parts() == 1) {
            // All candidates are of it: it counts as if there were no other replicas.
            require(Math.min(requirement.needed(), candidateCount), requirement.replicas());
            return;
        }
        parts = requirement;
        replicas = requirement.replicas();
        if (neededOf.length < requirement.parts()) {
            neededOf = new int[requirement.parts()];
            holdersOf = new int[requirement.parts()];
        }
        for (int i = 0; i < candidateCount; i++) {
            partOf[i] = (byte) requirement.partOf(ring.datacenterOf(candidates[i]));
        }
        needed = 0;
        for (int part = 0; part < requirement.parts(); part++) {
            holdersOf[part] = 0;
            neededOf[part] = Math.min(requirement.needed(part), reachable[part]);
            needed += neededOf[part];
        }
    }

    /** The next candidate to ask where there are no parts; -1 when there is none. */
    int takeNext() {
        return nextCandidate < candidateCount ? nextCandidate++ : -1;
    }

    void asked(int candidate, boolean versionsOnly) {
        states[candidate] = ASKED;
        tellsVersions[candidate] = versionsOnly;
        outstanding++;
    }

    /** A candidate that is asked may have forgotten writes. So one more replica has to answer, if there is one. */
    void distrust(int candidate) {
        if (!needsMemory || states[candidate] != ASKED || isMadeUpFor[candidate] || repairing) {
            return;
        }
        note(candidates[candidate], "catching up", "may have forgotten writes: one more answer is needed");
        reason = CATCHING_UP;
        isMadeUpFor[candidate] = true;
        recount(candidate);
    }

    /** Works out what is needed, after a candidate has begun or ceased to be made up for. */
    private void recount(int changed) {
        int part = parts == null ? 0 : partOf[changed];
        int more = 0;
        for (int i = 0; i < candidateCount; i++) {
            more += isMadeUpFor[i] && (parts == null || partOf[i] == part) ? 1 : 0;
        }
        if (parts == null) {
            needed = Math.min(replicas, neededAtLeast + more);
        } else {
            neededOf[part] = Math.min(parts.replicas(part), parts.needed(part) + more);
        }
    }

    void fetches(int candidate) {
        unchanged = Integer.MIN_VALUE;
        fetching[candidate] = true;
        tellsVersions[candidate] = false;
        outstanding++;
    }

    void noteAnswer(int candidate) {
        outstanding--;
        // One that answers while others are repaired has not been compared with what is answered.
        if (states[candidate] == ASKED && !repairing) {
            states[candidate] = ANSWERED;
            answered++;
        }
    }

    /** Counts a record that has been merged. */
    void gave(int candidate, Record answer) {
        fetching[candidate] = false;
        given[candidate] = true;
        noteAnswer(candidate);
        digests[candidate].set(answer);
    }

    void failed(int candidate, @Nullable String why, boolean timedOut) {
        outstanding--;
        this.timedOut |= timedOut;
        if (why != null) {
            reason = why;
        }
        if (states[candidate] == ANSWERED || fetching[candidate]) {
            // It had answered with versions, and its record was to be fetched.
            answered--;
        }
        fetching[candidate] = false;
        states[candidate] = FAILED;
        if (isMadeUpFor[candidate]) {
            isMadeUpFor[candidate] = false;
            recount(candidate);
        }
    }

    /** How many candidates of a part are in a state. */
    int countOf(int part, byte state) {
        int count = 0;
        for (int i = 0; i < candidateCount; i++) {
            count += partOf[i] == part && states[i] == state ? 1 : 0;
        }
        return count;
    }

    /** Whether as many have answered as have to. */
    boolean isAnswered() {
        Requirement by = parts;
        if (by == null) {
            return answered >= needed;
        }
        for (int part = 0; part < by.parts(); part++) {
            if (countOf(part, ANSWERED) < neededOf[part]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the record has come, or somebody has been asked for it and may yet answer: of whoever else is asked
     * versions are enough.
     */
    boolean hasOrAwaitsRecord() {
        boolean has = merge.hasRecord();
        for (int i = 0; i < candidateCount && !has; i++) {
            has = states[i] == ASKED && !tellsVersions[i];
        }
        return has;
    }

    /** The first candidate that has not been asked, of a part, or of any with -1; -1 when there is none. */
    int notAsked(int part) {
        for (int i = 0; i < candidateCount; i++) {
            if (states[i] == NOT_ASKED && (part < 0 || partOf[i] == part)) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Whom to give the merge next, when those that have answered are too few to hold it: who has not been asked, or
     * else who is slow; -1 when there is nobody left.
     */
    int notGiven() {
        int next = notAsked(-1);
        for (int i = 0; i < candidateCount && next < 0; i++) {
            next = states[i] == ASKED ? i : -1;
        }
        return next;
    }

    /** Counts those that have answered with the merge as its holders. Returns how many others have answered. */
    int countHolders() {
        int behind = 0;
        holders = 0;
        for (int i = 0; i < candidateCount; i++) {
            if (states[i] == ANSWERED && digests[i].isSameAs(merge.digest)) {
                holds(i);
            } else if (states[i] == ANSWERED) {
                behind++;
            }
        }
        return behind;
    }

    void beginRepair(int behind) {
        repairing = true;
        repairsPending = behind;
    }

    void give(int candidate) {
        repairsPending = 1;
        states[candidate] = GIVEN;
    }

    /** Notes that a candidate holds what is answered. */
    private void holds(int candidate) {
        holders++;
        if (sides != null) {
            sides.holds(candidates[candidate]);
        }
        if (parts != null) {
            holdersOf[partOf[candidate]]++;
        }
    }

    int indexOf(long memberId) {
        for (int i = 0; i < candidateCount; i++) {
            if (candidates[i] == memberId) {
                return i;
            }
        }
        throw new IllegalStateException("no candidate: " + memberId);
    }

    /** Whether reads at this level ask a majority, of all or of every part. */
    boolean asksMajority() {
        if (sides != null) {
            return sides.areMajorities();
        }
        Requirement by = parts;
        if (by == null) {
            return 2 * needed > replicas;
        }
        for (int part = 0; part < by.parts(); part++) {
            if (2 * neededOf[part] <= by.replicas(part)) {
                return false;
            }
        }
        return true;
    }

    /** Begins a new attempt. */
    void restart() {
        attempt++;
        candidateCount = 0;
        nextCandidate = 0;
        answered = 0;
        outstanding = 0;
        unchanged = 0;
        repairing = false;
        holders = 0;
        sides = null;
        otherEpoch = false;
        repairsPending = 0;
        parts = null;
        asked = null;
        datacenters = null;
        merge.clear();
    }

    void restartWithValue() {
        leavesValue = false;
        restart();
    }

    /** Returns the listener to be told, once. */
    @Nullable ReadListener end() {
        ReadListener told = listener;
        ended = true;
        listener = null;
        return told;
    }

    void clear() {
        merge.giveUpLargeRecord();
        restart();
        uses++;
        ended = false;
        leavesValue = false;
        timedOut = false;
        reason = null;
        level = null;
        listener = null;
        trace = null;
    }

    /**
     * How many have to hold what a read has answered, so that every later one meets one of them, be it at the same
     * level or of a mere majority.
     *
     * @param asked by this read
     */
    static int holdersNeeded(int replicas, int asked) {
        return Math.max(1, replicas - Math.min(asked, replicas / 2 + 1) + 1);
    }

    /**
     * Whether the holders that a later read must meet are as many as they have to be: a read of several parts meets
     * those of any one of them.
     */
    boolean isConfirmed() {
        if (sides != null) {
            return sides.areMet();
        }
        Requirement by = parts;
        if (by == null) {
            return holders >= holdersNeeded(replicas, needed);
        }
        for (int part = 0; part < by.parts(); part++) {
            if (holdersOf[part] >= holdersNeeded(by.replicas(part), neededOf[part])) {
                return true;
            }
        }
        return false;
    }

    void repairMetOtherEpoch(int ofAttempt) {
        otherEpoch |= ofAttempt == attempt;
    }

    /** Told by a repair's end; ignored when this operation has become another. */
    void repaired(int ofAttempt, long memberId, boolean accepted) {
        if (ofAttempt == attempt && repairing) {
            int candidate = indexOf(memberId);
            repairsPending--;
            if (accepted) {
                holds(candidate);
            }
            repairs.accept(this);
        }
    }
}
