package io.ringtail.embed;

import io.ringtail.server.config.FileFailure;
import org.jspecify.annotations.Nullable;

/** A node could not be started, or did not do what it was asked for. The message is one line that says why. */
public final class RingtailException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RingtailException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** For a failure whose message says all there is to say. */
    static RingtailException of(Throwable failure) {
        return new RingtailException(FileFailure.message(failure), failure);
    }
}
