package io.ringtail.server.conversation;

import io.ringtail.cluster.memory.MemoryBudget;
import java.util.function.BooleanSupplier;

/**
 * Bounds the work that the connections of one event loop have under way together. The other connections wait in line,
 * and their requests stay in their sockets. Each connection has an {@link AdmissionTicket}. Confined to the loop.
 *
 * <ol>
 *   <li>A loop with few connections makes none of them wait.
 *   <li>Short requests have a window of their own, so they do not wait behind pipelines and large values.
 *   <li>The windows shrink as the budget fills, and close before it is full. If the clients free nothing for two
 *       seconds, the windows open a little, and {@code ClientMemory} has the largest clients give way.
 *   <li>While memory is short, half-read requests and transactions are finished a few at a time, before new ones
 *       begin. If all of them grew together, none might reach its end.
 * </ol>
 */
final class AdmissionControl {
    /** Of all loops together, as is {@link #WINDOW_BYTES}. */
    private static final int FEW_CONNECTIONS = 64;

    private static final int WINDOW_BYTES = 8 << 20;
    private static final int WINDOW_BYTES_MIN = 512 << 10;

    /** More loops than this do not divide the window further. */
    private static final int SHARES_MAX = 8;

    private static final int PERIOD_MILLIS = 100;
    private static final int PATIENCE_PERIODS = 20;
    /** For so long the reserve is spent slowly, because clients that have stopped may only be overloaded. */
    private static final int RESERVE_PERIODS = 100;

    private static final int LOOK_MILLIS = 10;

    final AdmissionWindow ofShort = new AdmissionWindow();
    final AdmissionWindow ofLong = new AdmissionWindow();
    final AdmissionWindow ofBegun = new AdmissionWindow();

    private final LoopTurns turns;
    private final MemoryBudget budget;
    private final BooleanSupplier isPaused;
    private final int shares;
    private final int fewConnections;
    private final Runnable admit = this::admit;
    private final Runnable look = this::look;

    private int connectionCount;
    private long periodMillis;
    private long periodsWithoutMemory;
    private boolean admitsSoon;
    private boolean looksSoon;
    private boolean takesNewest;

    /** @param isPaused whether {@code CLIENT PAUSE} keeps clients from freeing their memory */
    AdmissionControl(LoopTurns turns, MemoryBudget budget, int loopCount, BooleanSupplier isPaused) {
        this.turns = turns;
        this.budget = budget;
        this.isPaused = isPaused;
        shares = Math.min(loopCount, SHARES_MAX);
        fewConnections = FEW_CONNECTIONS / shares;
    }

    void addConnections(int count) {
        connectionCount += count;
    }

    boolean hasFewConnections() {
        return connectionCount <= fewConnections;
    }

    /** Whether connections may keep empty buffers for their next requests. */
    boolean allowsSpareBuffers() {
        return hasFewConnections() ? !budget.isTight() : budget.isAmple();
    }

    /** Whether a connection may begin work without waiting in line. */
    boolean isOpen(AdmissionWindow window) {
        return window.line.isEmpty() && hasRoom(window);
    }

    /** Whether half-read requests have to take turns. */
    boolean isMemoryShort() {
        return freeBytes(ofLong) <= 0 || !ofBegun.line.isEmpty();
    }

    private boolean hasRoom(AdmissionWindow window) {
        if (hasFewConnections()) {
            return true;
        }
        long freeBytes = freeBytes(window);
        if (window != ofBegun && freeBytes <= 0 && periodsWithoutMemory < PATIENCE_PERIODS) {
            return false;
        }
        if (window == ofLong
                && (!ofBegun.line.isEmpty() || turns.data.execution().isCongested())) {
            return false;
        }
        // With more under way, a crowd's requests would outlive young collections and the timeouts of replicas.
        boolean isCrowd = window.connectionCount() + window.line.size() >= fewConnections;
        long allowed = isCrowd ? Math.min(WINDOW_BYTES, freeBytes / 16) : freeBytes / 3;
        // A line of clients that stop half way has to move faster than their charges expire.
        boolean sparesReserve = freeBytes <= 0 && periodsWithoutMemory < RESERVE_PERIODS;
        long widened = sparesReserve ? 0 : Math.min(window.stalledBytes() * shares, budget.workingBytes() / 8);
        return window.bytes() * shares < Math.max(WINDOW_BYTES_MIN, allowed) + widened;
    }

    /** Whether the admitted connections have brought far more work than they were charged for at first. */
    boolean isOverrun() {
        return ofLong.bytes() * shares > budget.workingBytes() / 4;
    }

    /** Without a reserve, with which the admitted connections finish their work. */
    private long freeBytes(AdmissionWindow window) {
        long reserve = budget.workingBytes() / (window == ofShort ? 6 : 3);
        return budget.limitBytes() - budget.occupiedBytes() - reserve;
    }

    /** Begins the next period if it is due. */
    void followClock() {
        if (Math.abs(turns.turnMillis() - periodMillis) >= PERIOD_MILLIS) {
            periodMillis = turns.turnMillis();
            ofShort.nextPeriod();
            ofLong.nextPeriod();
            ofBegun.nextPeriod();
            boolean isStuck = freeBytes(ofLong) <= 0 && (freeBytes(ofShort) <= 0 || !isPaused.getAsBoolean());
            periodsWithoutMemory = isStuck ? periodsWithoutMemory + 1 : 0;
        }
    }

    void await(AdmissionWindow window, Runnable admitted) {
        window.line.add(admitted);
        lookSoon();
    }

    /** Work has ended, so the next connections in line may have room. */
    void maybeAdmit() {
        if (!admitsSoon && (isDue(ofShort) || isDue(ofBegun) || isDue(ofLong))) {
            admitsSoon = true;
            turns.backlog.add(admit);
        }
    }

    private boolean isDue(AdmissionWindow window) {
        return !window.line.isEmpty() && hasRoom(window);
    }

    private void admit() {
        admitsSoon = false;
        if (freeBytes(ofLong) > 0) {
            periodsWithoutMemory = 0;
        }
        admitFrom(ofShort);
        admitFrom(ofBegun);
        admitFrom(ofLong);
        maybeAdmit();
    }

    private void admitFrom(AdmissionWindow window) {
        for (int i = 0; i < FEW_CONNECTIONS && isDue(window); i++) {
            // Otherwise a sound client would wait until all stuck clients before it have been closed.
            takesNewest = periodsWithoutMemory >= PATIENCE_PERIODS && !takesNewest;
            (takesNewest ? window.line.removeLast() : window.line.removeFirst()).run();
        }
    }

    /** Charges expire and other threads free memory without telling this loop. */
    private void lookSoon() {
        if (!looksSoon && !(ofShort.line.isEmpty() && ofBegun.line.isEmpty() && ofLong.line.isEmpty())) {
            looksSoon = true;
            turns.schedule(look, LOOK_MILLIS);
        }
    }

    private void look() {
        looksSoon = false;
        lookSoon();
        turns.beginTurn();
        followClock();
        maybeAdmit();
    }
}
