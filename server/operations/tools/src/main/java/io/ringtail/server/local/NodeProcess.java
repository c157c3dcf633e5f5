package io.ringtail.server.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A process by its number and the moment it began, which together never come back: what was written to a file yesterday
 * cannot be mistaken for another process that has the number today. Immutable.
 *
 * @param startTicks as its {@link ProcessEntry} has them
 */
record NodeProcess(long pid, long startTicks) {
    /** What is known of a process. */
    enum State {
        RUNNING,
        PAUSED,
        DEAD
    }

    /** Of a node that has never been started. It is dead, and takes no signals. */
    static final NodeProcess NONE = new NodeProcess(0, 0);

    /** The process of that number, which the caller has just started. */
    static NodeProcess of(long pid) throws IOException {
        ProcessEntry entry = ProcessEntry.of(pid);
        if (entry == null) {
            throw new IOException("process " + pid + " is not there");
        }
        return new NodeProcess(pid, entry.startTicks());
    }

    /** What {@link #save} has written; {@link #NONE} when there is no such file, or it holds something else. */
    static NodeProcess load(Path file) throws IOException {
        try {
            String[] words = Files.readString(file).trim().split(" ", -1);
            return words.length == 2 ? new NodeProcess(Long.parseLong(words[0]), Long.parseLong(words[1])) : NONE;
        } catch (NoSuchFileException | NumberFormatException e) {
            return NONE;
        }
    }

    void save(Path file) throws IOException {
        Files.writeString(file, pid + " " + startTicks + "\n");
    }

    State state() throws IOException {
        ProcessEntry entry = equals(NONE) ? null : ProcessEntry.of(pid);
        if (entry == null || entry.startTicks() != startTicks) {
            return State.DEAD;
        }
        return switch (entry.state()) {
            case 'Z', 'X', 'x' -> State.DEAD;
            case 'T', 't' -> State.PAUSED;
            default -> State.RUNNING;
        };
    }

    /**
     * Sends a signal, if it is still this process.
     *
     * @param name as {@code kill} knows it, such as STOP
     */
    void signal(String name) throws IOException {
        if (state() == State.DEAD) {
            return;
        }
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).redirectErrorStream(true).start();
        String said = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
        try {
            if (kill.waitFor() != 0 && state() != State.DEAD) {
                throw new IOException("kill -" + name + " " + pid + ": " + said);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Waits for a state; false when it did not come in time. */
    boolean await(State wanted, long timeoutMillis) throws IOException {
        return Polling.await(timeoutMillis, () -> state() == wanted);
    }
}
