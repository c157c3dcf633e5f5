package io.ringtail.server.backup;

import java.io.IOException;

/** A writer has lost the right to write to its place, and must stop for good. */
final class FencedException extends IOException {
    private static final long serialVersionUID = 1L;

    FencedException(String reason) {
        super(reason + ", so this backup stops");
    }
}
