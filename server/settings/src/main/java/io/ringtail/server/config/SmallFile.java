package io.ringtail.server.config;

import java.io.IOException;

/** Where a node keeps its function libraries, or its users. Both methods wait for the disk. */
public interface SmallFile {
    /** For data that have no directory. */
    SmallFile NONE = new SmallFile() {
        @Override
        public byte[] read() {
            return new byte[0];
        }

        @Override
        public void write(byte[] content) {}
    };

    /** What was written last; empty before the first time. */
    byte[] read() throws IOException;

    /** Replaces the content durably. After a failure the old or the new content is there. */
    void write(byte[] content) throws IOException;
}
