package io.ringtail.server.peer;

import java.util.List;

/** What a node asks of its clients, as far as that matters at the node port. Safe for concurrent use; never blocks. */
public interface Protection {
    /** Of a node that serves everybody. */
    Protection NONE = new Protection() {
        @Override
        public boolean isOn() {
            return false;
        }

        @Override
        public List<byte[]> passwords() {
            return List.of();
        }
    };

    /** Whether other nodes have to prove something. Cheap enough to be asked for each message. */
    boolean isOn();

    /** The HMAC keys that let a new node in, the most usual one first. Any one of them is enough. */
    List<byte[]> passwords();
}
