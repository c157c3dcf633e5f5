package io.ringtail.cluster.transport;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Unpacks the requests that come to a loop, and gathers a turn's answers to forwarded commands into one {@link Bundle}
 * for each link. A loop with a long {@link SenderPace} takes forwarded commands in bursts, so that more of them share a
 * proposal and a confirmation. Confined to its loop.
 *
 * <p>Invariant: the requests of a link are handled in their order.
 */
public final class BundleIntake {

    private static final int BURSTS_PER_PACE = 4;
    private static final int BURST_BYTES_MAX = 256 << 10;

    /** Takes one request, which is valid until this returns. */
    public interface Handler {
        void handle(ReplyPath from, byte[] message, int offset, int size);
    }

    private final Transport links;
    private final Loop loop;
    private final SenderPace pace;
    private final Handler handler;

    /** The links that have brought commands in the pace's present window. */
    private final IdentityHashMap<ReplyPath, Gathering> senders = new IdentityHashMap<>();

    private final Map<ReplyPath, List<byte[]>> burst = new LinkedHashMap<>();
    private int burstBytes;

    BundleIntake(Transport links, Loop loop, SenderPace pace, Handler handler) {
        this.links = links;
        this.loop = loop;
        this.pace = pace;
        this.handler = handler;
    }

    public void request(ReplyPath link, byte[] message, int offset, int size) {
        pace.countMessage();
        boolean hasCommands = size > 0
                && (message[offset] == MessageType.BUNDLE.code() || Bundle.isForwarded(message[offset]))
                && link.version() >= ProtocolVersion.BUNDLES;
        if (!hasCommands) {
            // Its answer does not pass through here, so that is counted now.
            pace.countMessage();
            takeWaiting(link);
            handler.handle(link, message, offset, size);
            return;
        }
        if (pace.countForwarded(senders.size(), loop.nanoTime())) {
            senders.clear();
        }
        int burstMillis = pace.millis() / BURSTS_PER_PACE;
        if (burstMillis == 0 || size > BURST_BYTES_MAX - burstBytes) {
            takeWaiting(link);
            takeCommands(link, message, offset, size);
            return;
        }
        if (burstBytes == 0) {
            loop.schedule(this::takeBurst, burstMillis);
        }
        burstBytes += size;
        burst.computeIfAbsent(link, _ -> new ArrayList<>()).add(Arrays.copyOfRange(message, offset, offset + size));
    }

    private void takeBurst() {
        burstBytes = 0;
        // The sender of a closed link has failed its commands, and this loop may be closed too.
        burst.keySet().removeIf(link -> !link.isOpen());
        for (ReplyPath link : List.copyOf(burst.keySet())) {
            try {
                takeWaiting(link);
            } catch (RuntimeException | OutOfMemoryError e) {
                link.requestFailed(e);
            }
        }
    }

    private void takeWaiting(ReplyPath link) {
        if (!burst.isEmpty() && burst.remove(link) instanceof List<byte[]> messages) {
            messages.forEach(message -> takeCommands(link, message, 0, message.length));
        }
    }

    private void takeCommands(ReplyPath link, byte[] message, int offset, int size) {
        ReplyPath back = senders.computeIfAbsent(link, Gathering::new);
        if (message[offset] == MessageType.BUNDLE.code()) {
            pace.reported(Bundle.report(message, offset, size));
            Bundle.unpack(
                    message, offset, size, (_, start, partSize) -> handler.handle(back, message, start, partSize));
        } else {
            handler.handle(back, message, offset, size);
        }
    }

    /** The way back over one link. No answer waits beyond its turn. */
    private final class Gathering implements ReplyPath {
        private final Bundle bundle = new Bundle(MessageType.BUNDLE_REPLY);
        private final Runnable release = this::release;
        private final ReplyPath link;
        private boolean hasTold;

        Gathering(ReplyPath link) {
            this.link = link;
        }

        @Override
        public void send(byte[] message, int offset, int size) {
            if (!Bundle.takes(message[offset], size)) {
                pace.countMessage();
                link.send(message, offset, size);
                if (!hasTold && pace.millis() > 0) {
                    // A sender that gets only large answers has to learn the pace too.
                    sendBundle();
                }
                return;
            }
            boolean isFirst = bundle.isEmpty();
            bundle.add(message, offset, size);
            if (isFirst) {
                links.beforeSending(release);
            } else if (bundle.isFull()) {
                release();
            }
        }

        private void release() {
            if (!bundle.isEmpty()) {
                sendBundle();
            }
        }

        private void sendBundle() {
            int start = bundle.seal(pace.tell(loop), pace.millis() > 0);
            pace.countMessage();
            link.send(bundle.bytes(), start, bundle.endOffset() - start);
            bundle.clear();
            hasTold = true;
        }

        @Override
        public void requestFailed(Throwable cause) {
            link.requestFailed(cause);
        }

        @Override
        public long memberId() {
            return link.memberId();
        }

        @Override
        public boolean isOpen() {
            return link.isOpen();
        }

        @Override
        public boolean isPaired() {
            return link.isPaired();
        }

        @Override
        public int version() {
            return link.version();
        }
    }
}
