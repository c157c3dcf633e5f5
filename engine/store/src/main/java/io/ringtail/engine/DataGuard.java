package io.ringtail.engine;

import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Keeps programs away from a store whose {@link DataVersion} they cannot read. Stateless. */
public final class DataGuard {
    private DataGuard() {}

    /**
     * Comes before anything in a data directory is made or changed.
     *
     * @throws io.ringtail.engine.io.CorruptionException if a newer program has marked the store there
     */
    public static void refuseNewer(FileSystem files, Path directory) throws IOException {
        Manifest.refuseNewer(files, directory);
    }

    /**
     * Says that the stores of one node may get content of a version of the node protocol. The version falls only if
     * none of them was ever written to. A store whose manifest cannot be written refuses writes until it can. Blocks on
     * the disk if the version changes. One thread at a time calls it.
     */
    public static void mark(List<Store> stores, int protocolVersion) {
        int version = DataVersion.of(protocolVersion);
        if (stores.stream().anyMatch(DataGuard::wasWritten)) {
            version = stores.stream().mapToInt(DataGuard::versionOf).reduce(version, Math::max);
        }
        for (Store store : stores) {
            if (versionOf(store) != version) {
                store.parts().recovery.markDataVersion(version);
            }
        }
    }

    private static int versionOf(Store store) {
        return store.parts().directory.dataVersion();
    }

    private static boolean wasWritten(Store store) {
        return !store.isEmpty() || store.parts().log.commitLog().appendedPosition() != 0;
    }
}
