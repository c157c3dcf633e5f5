package io.ringtail.cluster.quorum;

import java.util.List;

/** Is told which nodes accept writes. {@link Acceptances} explains the events. Confined to the loop of the writes. */
public interface AcceptanceListener {

    void began();

    void changed(int from, int to);

    void acceptedBy(long memberId);

    void completed();

    void failed(int copies, boolean wasComplete);

    void owedTo(long memberId);

    void leftToHints(int copies, int replicas, boolean hintLost);

    /** The writes of a group count for each of its clients. */
    record All(List<AcceptanceListener> clients) implements AcceptanceListener {

        @Override
        public void began() {
            clients.forEach(AcceptanceListener::began);
        }

        @Override
        public void changed(int from, int to) {
            clients.forEach(client -> client.changed(from, to));
        }

        @Override
        public void acceptedBy(long memberId) {
            clients.forEach(client -> client.acceptedBy(memberId));
        }

        @Override
        public void completed() {
            clients.forEach(AcceptanceListener::completed);
        }

        @Override
        public void failed(int copies, boolean wasComplete) {
            clients.forEach(client -> client.failed(copies, wasComplete));
        }

        @Override
        public void owedTo(long memberId) {
            clients.forEach(client -> client.owedTo(memberId));
        }

        @Override
        public void leftToHints(int copies, int replicas, boolean hintLost) {
            clients.forEach(client -> client.leftToHints(copies, replicas, hintLost));
        }
    }
}
