package io.ringtail.server.psync;

import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Finds out whether a follower has taken the JSON documents that came after its snapshot. A replica reports no errors.
 * But it discards a transaction with an unknown command, and so does not answer the {@code GETACK}s in it. The
 * follower's thread sends; any thread may call the synchronized methods.
 */
final class JsonProbe {

    /** More than a replica sends for one offset by itself. */
    private static final int ASKED_COUNT = 16;

    private enum State {
        NO_DOCUMENTS,
        DUE,
        SENT,
        TAKEN,
        REFUSED
    }

    private State state = State.NO_DOCUMENTS;
    private long startOffset;
    private long endOffset;
    private int answerCount;

    /** Returns whether it is the first document. */
    synchronized boolean documentSent() {
        return move(State.NO_DOCUMENTS, State.DUE);
    }

    /** A follower that loads documents in its snapshot has the module. */
    synchronized void snapshotSent() {
        boolean ignored = move(State.DUE, State.TAKEN);
    }

    /** Answers may have been lost with the link. */
    synchronized void resumed() {
        boolean ignored = move(State.SENT, State.DUE);
    }

    synchronized boolean isRefused() {
        return state == State.REFUSED;
    }

    private boolean move(State from, State to) {
        boolean moves = state == from;
        state = moves ? to : state;
        return moves;
    }

    void maybeSend(RestoreWriter commands, ReplicationStream stream) throws IOException {
        synchronized (this) {
            if (!move(State.DUE, State.SENT)) {
                return;
            }
            startOffset = stream.offset();
            endOffset = Long.MAX_VALUE;
            answerCount = 0;
        }
        List<List<byte[]>> probe =
                new ArrayList<>(Collections.nCopies(ASKED_COUNT, RemoteServer.request("REPLCONF", "GETACK", "*")));
        probe.add(RemoteServer.request("JSON.TYPE", "ringtail-looks-for-the-json-module"));
        commands.transaction(0, probe);
        synchronized (this) {
            endOffset = stream.offset();
        }
        commands.command("PING");
    }

    synchronized void acknowledged(long offset) {
        if (state == State.SENT && offset >= startOffset) {
            state = offset > endOffset ? State.REFUSED : ++answerCount == ASKED_COUNT ? State.TAKEN : state;
        }
    }
}
