package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The record of one key in {@link Fetched}. Reused for key after key. Confined to the client's loop. */
public final class FetchedRecord {
    static final int KEPT_VALUE_BYTES = 4096;

    /** Whether all replicas hold what this node holds. */
    public enum Agreement {
        UNASKED,
        ALL,
        NOT_ALL
    }

    public final Key key = new Key();

    private Record record = new Record();
    /** In place of a causal {@link #record}, which takes a kilobyte if decoded. A command may fetch very many. */
    private byte @Nullable [] encoded;

    private SyncedRead.@Nullable Early earlyRead;
    private boolean isAwaited;
    private boolean isAhead;
    private boolean isSkipped;
    private @Nullable String failure;
    private Agreement agreement = Agreement.UNASKED;
    private boolean hasChanged;
    private boolean isOfFirstMoment;

    /** Buffers are comparable, so keys whose hash codes collide cost a map no more than a tree. */
    static ByteBuffer name(Key key) {
        return ByteBuffer.wrap(key.bytes(), 0, key.size());
    }

    void await(Key wanted) {
        key.setEncoded(wanted.bytes(), 0, wanted.size());
        encoded = null;
        earlyRead = null;
        isAwaited = true;
        isAhead = false;
        isSkipped = false;
        failure = null;
        agreement = Agreement.UNASKED;
        hasChanged = false;
        isOfFirstMoment = false;
    }

    /** @param error the error reply; null when the record has been read */
    void answered(@Nullable String error) {
        isAwaited = false;
        failure = error;
    }

    /** Says that only a later job needs the record. */
    void fetchedAhead() {
        isAhead = true;
    }

    boolean isAhead() {
        return isAhead;
    }

    void skipped() {
        isSkipped = true;
    }

    /** Whether it was fetched ahead, and was too large to keep or is out of date. Its job reads it again. */
    public boolean isSkipped() {
        return isSkipped;
    }

    void compared(boolean allAgree) {
        agreement = allAgree ? Agreement.ALL : Agreement.NOT_ALL;
    }

    void readAgain(boolean isDifferent) {
        hasChanged = isDifferent;
    }

    void keepEarlyRead(SyncedRead.Early read) {
        earlyRead = read;
    }

    SyncedRead.@Nullable Early takeEarlyRead() {
        SyncedRead.Early taken = earlyRead;
        earlyRead = null;
        return taken;
    }

    void dropLargeValue() {
        encoded = null;
        earlyRead = null;
        if (record.size() > KEPT_VALUE_BYTES) {
            record = new Record();
        }
    }

    /** A large value may have been left where it is: the record is a part then. */
    public Record record() {
        return encoded == null ? record : new Record().wrapOwn(encoded, 0, encoded.length);
    }

    /** Copies the record. Returns false, and does nothing, if only a part of it is here. */
    public boolean readWhole(Record into) {
        if (encoded != null) {
            // A command may change a header where it lies, and then start again.
            byte[] copy = into.ownArray(encoded.length);
            System.arraycopy(encoded, 0, copy, 0, encoded.length);
            into.wrapOwn(copy, 0, encoded.length);
        } else if (record.isCollection() && !record.isPart()) {
            // A merge would decode the elements.
            into.copyOf(record);
        } else if (!record.isPart()) {
            into.clear().merge(record);
        }
        return encoded != null || !record.isPart();
    }

    public void keep(Record current) {
        encoded = null;
        record = current;
    }

    void keepCopy(Record read) {
        encoded = null;
        if (read.isEmpty()) {
            record.clear();
        } else if (read.isCausal()) {
            encoded = new byte[read.size()];
            int ignored = read.encode(encoded, 0);
        } else {
            record.copyOf(read);
        }
    }

    /** Whether the record has not been asked for yet, or has not come. */
    public boolean isAwaited() {
        return isAwaited;
    }

    public boolean hasRecord() {
        return !isAwaited && failure == null;
    }

    /** Throws if the read has failed. */
    public void checkRead() {
        if (failure != null) {
            throw new QuorumException(failure);
        }
    }

    public Agreement agreement() {
        return agreement;
    }

    /** A quorum is asked for the record, perhaps for the second time. */
    void asked() {
        isOfFirstMoment = false;
    }

    void foundUnchanged() {
        isOfFirstMoment = true;
    }

    /** Whether the record is known to have been the newest when the job first asked for its keys. */
    public boolean isOfFirstMoment() {
        return isOfFirstMoment;
    }

    /** Whether a second read has found another version. */
    public boolean hasChanged() {
        return hasChanged;
    }
}
