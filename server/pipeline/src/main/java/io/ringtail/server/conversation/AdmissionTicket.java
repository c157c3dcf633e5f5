package io.ringtail.server.conversation;

import io.ringtail.server.loop.SharedReceiveBuffer;

/**
 * One connection's place in the {@link AdmissionControl}: whether it may run requests, and how much it may read.
 * Confined to the event loop.
 *
 * <p>A connection begins to wait while it holds little, unless memory is short. A connection with more goes on, because
 * only the end of its request or transaction frees that memory. While others wait, it reads hardly beyond that end.
 */
final class AdmissionTicket {
    /** What a connection reads to learn that it has requests. A prime, so that it seldom ends where a request does. */
    private static final int PEEK_BYTES = 509;

    private static final int SHORT_BYTES = 192;

    /** An admitted connection reads freely for so long. Then it has to wait again, if others do. */
    private static final int LEASE_PERIODS = 2;

    /** The least charge of an admitted connection that has not read its requests yet. */
    private static final int ADVANCE_BYTES = 2 * SharedReceiveBuffer.SIZE;

    /**
     * After so long, a client that the node waits for is slow: it trickles a request, or lags behind its messages. It
     * then takes no room in its window. The budget still counts its memory.
     */
    private static final int SLOW_PERIODS = 5;

    private enum Place {
        /** It has read all that its client had sent. */
        IN_LINE,
        /** Its socket has more. */
        IN_LINE_WITH_MORE,
        /** It has not read since its wait. */
        ADMITTED,
        PASSED
    }

    private final AdmissionControl control;
    private final Runnable resume;
    private final Runnable admit = this::admit;

    private AdmissionWindow window;
    private long chargedBytes;
    private long chargedPeriod;
    /** The period from which it is slow; 0 while it has no work. */
    private long slowPeriod;

    /** Exclusive. */
    private long leaseEndPeriod;

    private Place place = Place.PASSED;

    /** @param resume is run when a wait has ended */
    AdmissionTicket(AdmissionControl control, Runnable resume) {
        this.control = control;
        this.resume = resume;
        window = control.ofShort;
    }

    boolean isWaiting() {
        return place == Place.IN_LINE || place == Place.IN_LINE_WITH_MORE;
    }

    private boolean isLeased() {
        return place == Place.ADMITTED
                || (window.period() < leaseEndPeriod
                        && !control.isOverrun()
                        && (window == control.ofBegun || !control.isMemoryShort()));
    }

    boolean readsFreely() {
        return isLeased() || control.isOpen(control.ofLong);
    }

    /** The size of the next read of a connection that does not {@linkplain #readsFreely read freely}. */
    static int readBytes(long begunBytes, int missingBytes) {
        return PEEK_BYTES + (begunBytes <= PEEK_BYTES ? 0 : Math.min(missingBytes, SharedReceiveBuffer.SIZE));
    }

    /** Returns false if the connection has to wait with the requests that it has begun to read. */
    boolean tryPass(long begunBytes) {
        if (isWaiting()) {
            return false;
        }
        if (isLeased()) {
            place = Place.PASSED;
            return true;
        }
        AdmissionWindow wanted = begunBytes <= SHORT_BYTES ? control.ofShort : control.ofLong;
        boolean mayPass = true;
        if (begunBytes <= 2 * PEEK_BYTES) {
            mayPass = control.isOpen(wanted);
        } else if (control.isMemoryShort()) {
            wanted = control.ofBegun;
            mayPass = (window == wanted && chargedBytes > 0) || control.isOpen(wanted);
        }
        if (wanted != window) {
            window.charge(chargedPeriod, -chargedBytes);
            wanted.charge(chargedPeriod, chargedBytes);
            window = wanted;
        }
        if (mayPass) {
            return true;
        }
        place = begunBytes >= PEEK_BYTES ? Place.IN_LINE_WITH_MORE : Place.IN_LINE;
        leaseEndPeriod = 0;
        control.await(window, admit);
        return false;
    }

    void close() {
        window.line.remove(admit);
        place = Place.PASSED;
        charge(0, false);
    }

    private void admit() {
        boolean hasMoreToRead = place == Place.IN_LINE_WITH_MORE;
        place = hasMoreToRead ? Place.ADMITTED : Place.PASSED;
        leaseEndPeriod = hasMoreToRead ? window.period() + LEASE_PERIODS : 0;
        slowPeriod = 0;
        resume.run();
    }

    /** Replaces the connection's charge. 0 says that its work has ended. */
    void charge(long bytes, boolean waitsForNode) {
        control.followClock();
        window.charge(chargedPeriod, -chargedBytes);
        if (bytes == 0 && !isWaiting()) {
            place = Place.PASSED;
            leaseEndPeriod = 0;
        }
        if (bytes == 0 || slowPeriod == 0) {
            slowPeriod = bytes == 0 ? 0 : window.period() + SLOW_PERIODS;
        }
        boolean isSlow = !waitsForNode && window != control.ofBegun && window.period() >= slowPeriod;
        chargedBytes = Math.max(isSlow ? 0 : bytes, place == Place.ADMITTED ? ADVANCE_BYTES : 0);
        chargedPeriod = waitsForNode ? AdmissionWindow.PINNED : window.period();
        window.charge(chargedPeriod, chargedBytes);
        control.maybeAdmit();
    }
}
