package io.ringtail.server.backup;

/** An object is in a storage class, such as Glacier, from which the bucket's owner has to bring it back first. */
final class ArchivedObjectException extends DamagedObjectException {
    private static final long serialVersionUID = 1L;

    ArchivedObjectException(Bucket bucket, String name) {
        super(bucket, name, "is in an archive class: have the bucket restore it, and try again");
    }
}
