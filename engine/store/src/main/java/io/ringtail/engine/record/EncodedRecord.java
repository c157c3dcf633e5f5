package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.LONG;

/**
 * The part of a {@link Record} that reads it from bytes, writes it as bytes, and copies it. A register has this layout:
 *
 * <pre>
 *   kind (1) · flags (1)
 *   [ HLC (8) · actor (8) ]                               when flags has VALUE:  the register's version
 *   [ expire-at ms (8) · HLC (8) · actor (8) ]            when flags has EXPIRY
 *   value bytes                                           when flags has VALUE and not TOMBSTONE
 * </pre>
 *
 * <p>Integers are big endian. An expire-at of 0 means "does not expire", which {@code PERSIST} writes. {@code EXPIRE}
 * writes a record without VALUE: it changes when the key expires, and never what the key holds. {@link CausalFormat}
 * has the bytes of a causal record. Confined to one thread at a time.
 */
public abstract sealed class EncodedRecord extends VisibleRecord permits CollectionRecord {
    /** The kind byte of a last-write-wins register. */
    public static final byte KIND_REGISTER = 1;

    /** The kind byte of a record with siblings or counts. */
    public static final byte KIND_CAUSAL = CausalFormat.KIND_CAUSAL;

    /** The kind byte of the header of a collection: a causal record that also knows of its members. */
    public static final byte KIND_COLLECTION = CausalFormat.KIND_COLLECTION;

    /** The kind byte of a header that holds elements itself, or says how many there are. */
    public static final byte KIND_ELEMENTS = CausalFormat.KIND_ELEMENTS;

    /** The longest header of a last-write-wins register. */
    public static final int MAX_HEADER_SIZE = 42;

    private static final int FLAGS_KNOWN = FLAG_VALUE | FLAG_TOMBSTONE | FLAG_EXPIRY;

    /** See {@link #ownArray}. The value may be a slice of it. */
    private byte[] own = EMPTY;

    EncodedRecord() {}

    // ---- reading bytes

    /**
     * Reads the encoded record in {@code source[offset, offset + size)} without copying its value.
     *
     * @throws IllegalArgumentException when the bytes are no record
     */
    public Record wrap(byte[] source, int offset, int size) {
        return wrap(source, offset, size, false);
    }

    /** The same for bytes that this process has written. They need fewer checks. */
    public Record wrapOwn(byte[] source, int offset, int size) {
        return offset == 0 && UsualHeader.matches(source, size)
                ? wrapUsualHeader(source, size)
                : wrap(source, offset, size, true);
    }

    /**
     * {@link #wrap} for a record that is only stored. A header is copied to {@link #ownArray}, and its elements are not
     * decoded.
     *
     * @param isOwn whether this process has written the bytes
     */
    public Record wrapToStore(byte[] source, int offset, int size, boolean isOwn) {
        if (size < 2 || source[offset] != KIND_ELEMENTS) {
            return wrap(source, offset, size, isOwn).keepEncoded(source, offset, size);
        }
        byte[] copy = ownArray(size);
        System.arraycopy(source, offset, copy, 0, size);
        Record read = isOwn ? wrapOwn(copy, 0, size) : wrapCausal(copy, 0, size, false, true);
        if (Witnesses.ARE_ON && read.isPacked()) {
            HeaderWitness.checkSound(state());
        }
        return read.keepEncoded(copy, 0, size);
    }

    /** Such a header always shows a collection that has elements and does not expire. */
    private Record wrapUsualHeader(byte[] source, int size) {
        clear();
        CausalRoom room = room();
        room.forgetEncoded();
        UsualHeader.decode(room.state, source, size);
        if (Witnesses.ARE_ON) {
            HeaderWitness.checkUsual(room.state);
        }
        causal = true;
        shown = SHOWN_FOR_GOOD;
        showsCollection = true;
        surelyFilled = true;
        flags = FLAG_VALUE;
        hlc = room.state.context.members.hlc(0);
        actor = room.state.context.members.actor(0);
        return self();
    }

    private Record wrap(byte[] source, int offset, int size, boolean isChecked) {
        if (size < 2) {
            throw new IllegalArgumentException("record of " + size + " bytes");
        }
        if (source[offset] != KIND_REGISTER) {
            return wrapCausal(source, offset, size, isChecked, isChecked && offset == 0);
        }
        causal = false;
        hasAll = false;
        flags = source[offset + 1];
        if ((flags & ~FLAGS_KNOWN) != 0 || (flags & (FLAG_VALUE | FLAG_TOMBSTONE)) == FLAG_TOMBSTONE) {
            throw new IllegalArgumentException("record flags " + flags);
        }
        int headerSize = headerSize();
        if (size < headerSize || (size > headerSize && (flags & (FLAG_VALUE | FLAG_TOMBSTONE)) != FLAG_VALUE)) {
            throw new IllegalArgumentException("record of " + size + " bytes with flags " + flags);
        }
        int at = offset + 2;
        if (has(FLAG_VALUE)) {
            hlc = (long) LONG.get(source, at);
            actor = (long) LONG.get(source, at + 8);
            at += 16;
        }
        if (has(FLAG_EXPIRY)) {
            expireAtMillis = (long) LONG.get(source, at);
            expiryHlc = (long) LONG.get(source, at + 8);
            expiryActor = (long) LONG.get(source, at + 16);
        }
        setSlice(source, offset + headerSize, size - headerSize);
        setPart(0, 0);
        return self();
    }

    private Record wrapCausal(byte[] source, int offset, int size, boolean isChecked, boolean mayPack) {
        if (source[offset] < KIND_CAUSAL || source[offset] > KIND_ELEMENTS) {
            throw new IllegalArgumentException("record kind " + source[offset]);
        }
        clear();
        CausalRoom room = room();
        CausalFormat.decode(
                room.state, room.source.set(source, offset + 1, size - 1), source[offset], isChecked, mayPack);
        return settle();
    }

    /**
     * {@link #wrap} for a register with only a part of its value.
     *
     * @param start where in the value the part begins
     * @param wholeSize of the record with all of its value
     */
    public Record wrapPart(byte[] source, int offset, int size, int start, int wholeSize) {
        wrap(source, offset, size);
        setPart(start, wholeSize - size);
        return self();
    }

    /** Whether the record was read from the store, and no older memtable or table has more of its key. */
    public boolean hasAll() {
        return hasAll;
    }

    /** Sets {@link #hasAll()}, until something else is read into this record. */
    public Record hasAll(boolean nothingIsOlder) {
        hasAll = nothingIsOlder;
        return self();
    }

    /** Keeps the bytes that this record was just read from, so that a write need not encode it again. */
    public Record keepEncoded(byte[] source, int offset, int size) {
        if (causal && !state().isPacked()) {
            room().keepEncoded(source, offset, size);
        }
        return self();
    }

    // ---- copying

    /**
     * Returns an array of at least {@code size} bytes that belongs to this record. The caller fills it, and gives it to
     * {@link #wrap}. A large array is given up as soon as a small one will do.
     */
    public byte[] ownArray(int size) {
        if (own.length < size) {
            own = new byte[Math.max(size, Math.min(2 * own.length, 1 << 20))];
        } else if (own.length > (1 << 20) && size < (1 << 16)) {
            own = new byte[1 << 16];
        }
        return own;
    }

    /** Copies the value into this record's own array, if it is a slice of another. */
    public Record detach() {
        if (causal) {
            // Its values may lie in its own array and in others at once.
            byte[] array = new byte[size()];
            encode(array, 0);
            own = array;
            return wrapOwn(array, 0, array.length);
        }
        return value == own || valueSize == 0 ? self() : copyOf(self());
    }

    /** Makes this a copy of {@code other}, its value included. */
    public Record copyOf(Record other) {
        if (other == this && causal) {
            return detach();
        }
        int size = other.size();
        int start = other.partStart;
        int missing = other.missingSize;
        byte[] array = ownArray(size);
        other.encode(array, 0);
        wrapOwn(array, 0, size);
        setPart(start, missing);
        return self();
    }

    /** Makes this a copy of another record without its value. */
    public Record versionsOf(Record other) {
        clear();
        if (other.causal) {
            state().copy(other.state()).dropValues();
            return settle();
        }
        flags = other.flags;
        hlc = other.hlc;
        actor = other.actor;
        expiryHlc = other.expiryHlc;
        expiryActor = other.expiryActor;
        expireAtMillis = other.expireAtMillis;
        return self();
    }

    // ---- writing bytes

    /** Bytes of the encoded record before its {@linkplain #tailSize tail}. */
    public int headerSize() {
        if (causal) {
            return size();
        }
        return 2 + (has(FLAG_VALUE) ? 16 : 0) + (has(FLAG_EXPIRY) ? 24 : 0);
    }

    /**
     * Bytes of the encoded record behind its header: a register's value, at {@code tailArray()[tailOffset() …]}. A
     * causal record has no tail.
     */
    public int tailSize() {
        return causal ? 0 : valueSize;
    }

    public byte[] tailArray() {
        return value;
    }

    public int tailOffset() {
        return causal ? 0 : valueOffset;
    }

    /** Bytes of the encoded record. */
    public int size() {
        if (causal) {
            return room().size();
        }
        return headerSize() + valueSize;
    }

    /** Writes the header at {@code target[offset …]}; returns its size. */
    public int encodeHeader(byte[] target, int offset) {
        if (causal) {
            return room().encode(target, offset);
        }
        int at = offset;
        target[at++] = KIND_REGISTER;
        target[at++] = (byte) flags;
        if (has(FLAG_VALUE)) {
            LONG.set(target, at, hlc);
            LONG.set(target, at + 8, actor);
            at += 16;
        }
        if (has(FLAG_EXPIRY)) {
            LONG.set(target, at, expireAtMillis);
            LONG.set(target, at + 8, expiryHlc);
            LONG.set(target, at + 16, expiryActor);
            at += 24;
        }
        return at - offset;
    }

    /**
     * Returns an array that begins with the {@link #size} bytes of a causal record. All callers share it, and must not
     * change it. It is valid until this record changes.
     */
    public byte[] encoded() {
        assert causal;
        return room().encoded();
    }

    /** Writes the whole record at {@code target[offset …]}; returns its size. */
    public int encode(byte[] target, int offset) {
        int header = encodeHeader(target, offset);
        System.arraycopy(tailArray(), tailOffset(), target, offset + header, tailSize());
        return header + tailSize();
    }

    /**
     * Writes a causal record without the values of its siblings, and returns the size. {@link #size} bytes are enough
     * room. Two states are equal when these bytes are.
     */
    public int encodeVersions(byte[] target, int offset) {
        return CausalFormat.encode(causal(), target, offset, false);
    }
}
