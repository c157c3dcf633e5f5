package io.ringtail.server.messaging;

import io.netty.channel.EventLoop;
import io.ringtail.server.loop.EventLoopLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * What other threads push to the clients of one event loop. Those who add to it bound its bytes. Safe for concurrent
 * use.
 *
 * <p>The loop's own task queue would not keep the order: a loop reads its sockets before it runs its tasks, so a later
 * message or request could overtake. The loop drains its inbox before it pushes or answers anything.
 */
public final class Inbox {
    private final EventLoop loop;

    /** Guarded by this. */
    private List<Runnable> deliveries = new ArrayList<>();

    private volatile boolean isEmpty = true;

    Inbox(EventLoop loop) {
        this.loop = loop;
    }

    /** Has a delivery run on the loop, after all earlier ones. A delivery does not drain the inbox. */
    public void add(Runnable delivery) {
        boolean isFirst;
        synchronized (this) {
            isFirst = isEmpty;
            deliveries.add(delivery);
            isEmpty = false;
        }
        if (isFirst) {
            EventLoopLoop.execute(loop, this::drain);
        }
    }

    /** Runs what has been added so far. Does nothing on other threads than the loop. */
    public void drain() {
        if (!isEmpty && loop.inEventLoop()) {
            take().forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> take() {
        List<Runnable> taken = deliveries;
        deliveries = new ArrayList<>();
        isEmpty = true;
        return taken;
    }
}
