package io.ringtail.simulation.node;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Plants {@link Flaw#START_WITHOUT_LISTING}. The engine knows no flaws, so this appends a frame to the change list
 * which claims to cover the whole commit log. Stateless.
 */
final class UnlistedStart {

    private static final int FRAME_BYTES = 25;

    private UnlistedStart() {}

    /** Before the store in a directory is opened. */
    static void plant(FileSystem disk, Path directory) throws IOException {
        Path changes = directory.resolve("changes");
        if (!disk.exists(changes) || disk.list(changes).isEmpty()) {
            return;
        }
        ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES).putInt(0).putInt(0).put((byte) 0);
        // The time of the listed expiries is so early that none is missed.
        frame.putLong(Long.MAX_VALUE).putLong(1);
        frame.putInt(0, Checksums.of(frame.array(), Integer.BYTES, FRAME_BYTES - Integer.BYTES));
        try (WritableFile last = disk.append(disk.list(changes).getLast())) {
            last.write(frame.flip());
        }
    }
}
