package io.ringtail.server.backup;

import java.io.IOException;

/** The bucket has answered, but an object is missing, changed, archived, or has another key. Names the object. */
sealed class DamagedObjectException extends IOException permits ArchivedObjectException {
    private static final long serialVersionUID = 1L;

    DamagedObjectException(Bucket bucket, String name, String what) {
        super(bucket + "/" + name + " " + what);
    }
}
