package io.ringtail.engine.record;

import java.util.Arrays;

/**
 * A change of a few bytes of a large value: the value of exactly the <i>base</i> version gets these bytes at this
 * place, is filled up with zero bytes as far as needed, and becomes the value of another version. What comes of it is
 * what a write of the whole value would have left, so whoever does not hold the base can be given that instead.
 *
 * <p>Only last-write-wins values are changed so. An expiry goes with the value, under the new version.
 *
 * <p>Reusable and mutable. The bytes are a slice of an array of somebody else's. Confined to one thread at a time.
 */
public final class ValuePatch {
    /** No value is longer: some 2 GiB, as long as an array of it and its header can be. */
    public static final int MAX_VALUE_SIZE = Integer.MAX_VALUE - 1024;

    private static final byte[] NONE = {};

    private long baseHlc;
    private long baseActor;
    private long hlc;
    private long actor;
    private long expireAtMillis;
    private int start;
    private byte[] bytes = NONE;
    private int offset;
    private int size;

    /** Says which version of the value is changed. */
    public ValuePatch base(long hlc, long actor) {
        baseHlc = hlc;
        baseActor = actor;
        return this;
    }

    /** Says what version the value becomes, and when it ends; 0 is never. */
    public ValuePatch version(long hlc, long actor, long expireAtMillis) {
        this.hlc = hlc;
        this.actor = actor;
        this.expireAtMillis = expireAtMillis;
        return this;
    }

    /** Says what it gets from its byte {@code start} on; not copied. */
    public ValuePatch bytes(int start, byte[] bytes, int offset, int size) {
        this.start = start;
        this.bytes = bytes;
        this.offset = offset;
        this.size = size;
        return this;
    }

    public long baseHlc() {
        return baseHlc;
    }

    public long baseActor() {
        return baseActor;
    }

    public long hlc() {
        return hlc;
    }

    public long actor() {
        return actor;
    }

    public long expireAtMillis() {
        return expireAtMillis;
    }

    /** Where in the value the bytes go. */
    public int start() {
        return start;
    }

    public byte[] array() {
        return bytes;
    }

    /** Where in {@link #array} the bytes begin. */
    public int offset() {
        return offset;
    }

    /** How many bytes there are. */
    public int size() {
        return size;
    }

    /** The size of a value of {@code before} bytes afterwards. */
    public int sizeAfter(int before) {
        return Math.max(before, start + size);
    }

    /** Whether a record is what this changes. */
    public boolean isOf(Record record) {
        return !record.isCausal()
                && record.hasValue()
                && !record.isTombstone()
                && record.hlc() == baseHlc
                && record.actor() == baseActor;
    }

    /** Makes {@code into} what comes of {@code base}, which is read whole; the two are not the same. */
    public Record applyTo(Record base, Record into) {
        assert isOf(base) && !base.isPart();
        int before = base.valueSize();
        byte[] value = Arrays.copyOfRange(base.valueArray(), base.valueOffset(), base.valueOffset() + sizeAfter(before));
        // The array may have gone on behind the value.
        Arrays.fill(value, before, value.length, (byte) 0);
        System.arraycopy(bytes, offset, value, start, size);
        return into.setValue(hlc, actor, expireAtMillis, value, 0, value.length);
    }

    /** Makes {@code into} the record afterwards without its value: what is written before that. */
    public Record headerInto(Record into) {
        return into.setValue(hlc, actor, expireAtMillis, NONE, 0, 0);
    }

    @Override
    public String toString() {
        return "ValuePatch[" + size + " bytes at " + start + " of hlc=" + baseHlc + " actor=" + baseActor + ", then hlc=" + hlc + " actor="
                + actor + " expireAt=" + expireAtMillis + "]";
    }
}
