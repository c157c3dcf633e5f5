package io.ringtail.server.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The events that the handlers of one attempt have named. Like changes they are staged: they are published after the
 * commit, and dropped when the command fails or starts again. Confined to the thread of its {@link Call}.
 */
public final class KeyEvents {
    /** One event of one key. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Named(KeyEvent event, int database, byte[] key) {}

    private final List<Named> named = new ArrayList<>();
    private boolean areWanted;

    public boolean areWanted() {
        return areWanted;
    }

    /** Drops the events of the last attempt, and says whether anybody listens to those of the next. */
    public void begin(boolean wanted) {
        areWanted = wanted;
        named.clear();
    }

    void add(KeyEvent event, int database, byte[] array, int offset, int size) {
        named.add(new Named(event, database, Arrays.copyOfRange(array, offset, offset + size)));
    }

    public List<Named> named() {
        return named;
    }
}
