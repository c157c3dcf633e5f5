package io.ringtail.server.psync;

import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ThreadHost;
import java.nio.file.Path;

/**
 * What followers get from a server, or from a simulation. Immutable.
 *
 * @param directory for temporary files
 * @param settings see {@link KeptSettings}
 * @param rangeElements in one range of a {@link Shadow}, at most
 * @param stepRanges that one read compares, at most
 * @param stepBytes of a string that are sent at once, at most; a multiple of 1 KiB
 */
public record FollowerSetup(
        ThreadHost threads, Path directory, SmallFile settings, int rangeElements, int stepRanges, int stepBytes) {
    public static FollowerSetup ofServer(Path directory, SmallFile settings) {
        return new FollowerSetup(ThreadHost.SYSTEM, directory, settings, 256, 256, 1 << 20);
    }
}
