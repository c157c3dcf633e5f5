package io.ringtail.engine.tool;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.DirectoryLockedException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** What a check of a data directory has read, and the damage that it has found. Confined to one thread. */
public final class CheckReport {
    private final Appendable out;
    private final List<String> damages = new ArrayList<>();

    /** Reads one or several files. */
    @FunctionalInterface
    public interface Reading {
        void run() throws IOException;
    }

    /** @param out is told what was read, a line each */
    public CheckReport(Appendable out) {
        this.out = out;
    }

    /** Notes a file that is damaged, missing or unreadable, so that the check goes on with the next one. */
    public void read(Reading reading) throws IOException {
        try {
            reading.run();
        } catch (DirectoryLockedException e) {
            throw e;
        } catch (NoSuchFileException e) {
            damages.add(e.getFile() + ": no such file or directory");
        } catch (CorruptionException e) {
            damages.add(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            damages.add("not readable: " + e.getMessage());
        }
    }

    public void say(String line) throws IOException {
        out.append(line).append('\n');
    }

    void addDamages(Collection<String> lines) {
        damages.addAll(lines);
    }

    /** A line each; empty when all is well. */
    public List<String> damages() {
        return List.copyOf(damages);
    }
}
