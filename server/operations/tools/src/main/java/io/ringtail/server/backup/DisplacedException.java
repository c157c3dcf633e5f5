package io.ringtail.server.backup;

import java.io.IOException;

/** A writer has lost its place in the middle of its work. A follower gets the place back, and any other writer ends. */
final class DisplacedException extends IOException {
    private static final long serialVersionUID = 1L;

    DisplacedException(String reason) {
        super(reason);
    }
}
