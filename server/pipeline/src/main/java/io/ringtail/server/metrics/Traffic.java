package io.ringtail.server.metrics;

import org.jspecify.annotations.Nullable;

/**
 * The statistics that need the sizes of a command's request and reply: the logs of large ones, the sums by slot, and
 * {@code HOTKEYS}. While none of them {@linkplain #wants wants} a command, that command costs one volatile read.
 *
 * <p>Safe for concurrent use; only changes of what is switched on take the monitor.
 */
public final class Traffic {
    public final CommandLog largeRequests = new CommandLog();
    public final CommandLog largeReplies = new CommandLog();

    private volatile long largeRequestBytes = Long.MAX_VALUE;
    private volatile long largeReplyBytes = Long.MAX_VALUE;
    private volatile @Nullable SlotTraffic slots;
    private volatile @Nullable KeyTracking tracking;

    /** The least size that any of the statistics wants to know of. */
    private volatile long wantedBytes = Long.MAX_VALUE;

    /** @param bytes at least the size of the request, and of the reply */
    public boolean wants(long bytes) {
        return bytes >= wantedBytes;
    }

    /** Finds what is wanted anew. To be called when a {@link KeyTracking} has ended. */
    public synchronized void review() {
        KeyTracking current = tracking;
        boolean wantsAll = slots != null || (current != null && current.isActive());
        wantedBytes = wantsAll ? 0 : Math.min(largeRequestBytes, largeReplyBytes);
    }

    /** From which sizes on requests and replies are logged; negative for never. */
    public synchronized void largeFrom(long requestBytes, long replyBytes) {
        largeRequestBytes = requestBytes < 0 ? Long.MAX_VALUE : requestBytes;
        largeReplyBytes = replyBytes < 0 ? Long.MAX_VALUE : replyBytes;
        review();
    }

    public boolean isLargeRequest(long bytes) {
        return bytes >= largeRequestBytes;
    }

    public boolean isLargeReply(long bytes) {
        return bytes >= largeReplyBytes;
    }

    /** Null while nothing is summed by slot. */
    public @Nullable SlotTraffic slots() {
        return slots;
    }

    public synchronized void sumBySlot(boolean isOn) {
        if (isOn != (slots != null)) {
            slots = isOn ? new SlotTraffic() : null;
            review();
        }
    }

    synchronized void resetSlots() {
        slots = slots == null ? null : new SlotTraffic();
    }

    /** The tracking that is active or was so last; null if there is none. */
    public @Nullable KeyTracking tracking() {
        return tracking;
    }

    /** Begins another tracking, or with null forgets the last one. Returns false while a tracking is active. */
    public synchronized boolean track(@Nullable KeyTracking next) {
        KeyTracking current = tracking;
        if (current != null && current.isActive()) {
            return false;
        }
        tracking = next;
        review();
        return true;
    }
}
