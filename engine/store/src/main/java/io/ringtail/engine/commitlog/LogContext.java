package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;

/**
 * What the parts of one commit log share. Immutable.
 */
record LogContext(FileSystem files, Path directory, CommitLogOptions options, CommitLogListener listener) {
    /** See {@link SegmentWriter#create}. */
    SegmentWriter createSegment(long id, int dataVersion, long leastBytes, long wantedBytes) throws IOException {
        long salt = options.salts().getAsLong();
        SegmentWriter.Start start = new SegmentWriter.Start(options.storeId(), id, salt, dataVersion);
        return SegmentWriter.create(files, directory, start, leastBytes, wantedBytes);
    }
}
