package io.ringtail.cluster.transport;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Sends the forwarded commands of a turn to each member as one {@link Bundle}. For a member that has asked for a {@link
 * SenderPace}, the bundle stays open over several turns. Confined to its loop.
 *
 * <p>Invariant: a link keeps its order, because any other message for a member takes the open bundle along before it.
 */
public final class BundlingTransport implements Transport {
    private static final int RETRY_MILLIS = 5;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Transport links;
    private final Loop loop;
    private final SenderPace ownPace;
    private final int paceMillisMax;
    private final Map<Long, Outlet> outlets = new HashMap<>();
    private long delayedCount;

    /**
     * @param messagesPerSecond see {@link SenderPace}
     * @param timeoutMillis the shortest that a command has. It waits a quarter of that at most
     */
    public BundlingTransport(Transport links, Loop loop, int messagesPerSecond, long timeoutMillis) {
        paceMillisMax = (int) Math.min(SenderPace.MILLIS_MAX, timeoutMillis / 4);
        this.links = links;
        this.loop = loop;
        ownPace = new SenderPace(messagesPerSecond, loop.nanoTime());
    }

    /** The receiving side, which sets this loop's own pace. */
    public BundleIntake newIntake(BundleIntake.Handler handler) {
        return new BundleIntake(links, loop, ownPace, handler);
    }

    @Override
    public boolean send(long memberId, byte[] message, int offset, int size) {
        if (Bundle.takes(message[offset], size)
                && links.version(memberId) >= ProtocolVersion.BUNDLES
                && links.isResponsive(memberId)) {
            return outlets.computeIfAbsent(memberId, Outlet::new).add(message, offset, size);
        }
        ownPace.countMessage();
        return release(memberId) && links.send(memberId, message, offset, size);
    }

    @Override
    public boolean sendUnhurried(long memberId, byte[] message, int offset, int size) {
        ownPace.countMessage();
        return release(memberId) && links.sendUnhurried(memberId, message, offset, size);
    }

    private boolean release(long memberId) {
        return !(outlets.get(memberId) instanceof Outlet outlet) || outlet.release();
    }

    /** Passes on an answer, or those of a BUNDLE_REPLY. */
    public void reply(long memberId, byte[] message, int offset, int size, Calls calls) {
        ownPace.countMessage();
        if (size == 0 || message[offset] != MessageType.BUNDLE_REPLY.code()) {
            calls.reply(memberId, message, offset, size);
            return;
        }
        if (outlets.get(memberId) instanceof Outlet outlet) {
            outlet.pace(Math.min(paceMillisMax, Bundle.report(message, offset, size)));
        }
        Bundle.unpack(message, offset, size, (_, start, partSize) -> calls.reply(memberId, message, start, partSize));
    }

    /** How long a command that is forwarded now would wait for the member's pace. */
    public long waitNanos(long memberId) {
        return outlets.get(memberId) instanceof Outlet outlet ? outlet.waitNanos() : 0;
    }

    /** After this time, the commands that others hold back for this loop have arrived. For any thread. */
    public int heldByOthersMillis() {
        return ownPace.mayBeKept(loop.nanoTime()) ? 2 * SenderPace.MILLIS_MAX : 0;
    }

    /** How often a bundle has had to wait, as of a moment ago. For any thread. */
    public long delayedCount() {
        return delayedCount;
    }

    /** The open bundle is lost with its link. Its requests fail now, so the next link must not carry them. */
    public void linkDown(long memberId) {
        if (outlets.remove(memberId) instanceof Outlet outlet) {
            outlet.bundle.clear();
        }
    }

    @Override
    public void flush() {
        links.flush();
    }

    @Override
    public boolean isResponsive(long memberId) {
        return links.isResponsive(memberId);
    }

    @Override
    public boolean isRunning(long memberId) {
        return links.isRunning(memberId);
    }

    @Override
    public int version(long memberId) {
        return links.version(memberId);
    }

    /** The open bundle for one member, and that member's pace. */
    private final class Outlet {
        private final Bundle bundle = new Bundle(MessageType.BUNDLE);
        private final long memberId;

        /** Tells a timer whether its bundle has left already. */
        private int releasedCount;

        private int paceMillis;
        private long toldNanos;
        private long releasedNanos;

        /** When the open bundle leaves; empty if it does with this turn. */
        private OptionalLong dueNanos = OptionalLong.empty();

        Outlet(long memberId) {
            this.memberId = memberId;
        }

        void pace(int millis) {
            if (millis > 0) {
                toldNanos = loop.nanoTime();
                releasedNanos = paceMillis == 0 ? toldNanos : releasedNanos;
            }
            paceMillis = millis;
        }

        long waitNanos() {
            if (dueNanos.isPresent()) {
                return Math.max(0, dueNanos.getAsLong() - loop.nanoTime());
            }
            if (paceMillis == 0) {
                return 0;
            }
            long nowNanos = loop.nanoTime();
            paceMillis = nowNanos - toldNanos > SenderPace.VALID_NANOS ? 0 : paceMillis;
            return Math.max(0, paceMillis * NANOS_PER_MILLI - (nowNanos - releasedNanos));
        }

        boolean add(byte[] message, int offset, int size) {
            if (bundle.isFull() && !release()) {
                return false;
            }
            boolean isFirst = bundle.isEmpty();
            bundle.add(message, offset, size);
            if (isFirst) {
                try {
                    releaseIn(waitNanos() / NANOS_PER_MILLI);
                } catch (OutOfMemoryError e) {
                    // The caller takes the command for unsent, and sends it again.
                    bundle.clear();
                    throw e;
                }
            }
            return true;
        }

        private void releaseIn(long millis) {
            int number = releasedCount;
            Runnable due = () -> {
                if (number == releasedCount && !release()) {
                    releaseIn(RETRY_MILLIS);
                }
            };
            if (millis == 0) {
                links.beforeSending(due);
            } else {
                delayedCount++;
                loop.schedule(() -> links.beforeSending(due), millis);
                dueNanos = OptionalLong.of(loop.nanoTime() + millis * NANOS_PER_MILLI);
            }
        }

        /** Returns false if the link has too much queued. The bundle stays open then. */
        boolean release() {
            if (bundle.isEmpty()) {
                return true;
            }
            long nowNanos = loop.nanoTime();
            int start = bundle.seal(ownPace.messagesPerSecond(nowNanos), paceMillis > 0);
            if (!links.send(memberId, bundle.bytes(), start, bundle.endOffset() - start)) {
                return false;
            }
            ownPace.countMessage();
            bundle.clear();
            releasedCount++;
            dueNanos = OptionalLong.empty();
            releasedNanos = nowNanos;
            return true;
        }
    }
}
