package io.ringtail.server.job.pipeline;

import java.util.ArrayList;
import java.util.List;

/** The replies of one turn that wait until the log is durable up to {@code position}. Confined to the event loop. */
public final class HeldTurn {

    /** Is told once. */
    public interface Waiter {
        void durable();

        /** The log will not become durable. */
        void refuseHeld(String error);
    }

    public final long position;
    private final List<Waiter> waiters = new ArrayList<>();

    public HeldTurn(long position) {
        this.position = position;
    }

    public void add(Waiter waiter) {
        waiters.add(waiter);
    }

    /** Has an error take the place of each reply. */
    public void refuse(String error) {
        for (int i = 0; i < waiters.size(); i++) {
            waiters.get(i).refuseHeld(error);
        }
    }

    public void release() {
        for (int i = 0; i < waiters.size(); i++) {
            waiters.get(i).durable();
        }
    }
}
