package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.putLong;
import static io.ringtail.engine.record.Numbers.putVarint;
import static io.ringtail.engine.record.Numbers.varintSize;

/**
 * The bytes of a {@link Context}, by itself and as a part of a record. {@link CausalFormat} has the grammar. Pure.
 */
final class ContextFormat {
    /** More siblings, actors, counts or ends than a record is read with. */
    static final int MAX_COUNT = 4096;

    private static final int CONTEXT_FORMAT = 1;
    static final int FLAG_FLOOR = 1;
    /** Of a context only; of a record the kind says it. */
    private static final int FLAG_MEMBERS = 2;

    private ContextFormat() {}

    static int contextSize(Context context) {
        return 2 + bodySize(context) + (context.type == 0 ? 0 : 1 + vectorSize(context.members));
    }

    static int bodySize(Context context) {
        return (context.hasFloor ? 16 : 0) + vectorSize(context.vector) + countsSize(context.counts, context.vector);
    }

    static int vectorSize(VersionVector vector) {
        return varintSize(vector.size()) + 16 * vector.size();
    }

    static int countsSize(ActorCounts counts, VersionVector vector) {
        int size = varintSize(counts.size()) + 16 * counts.size();
        for (int i = 0; i < counts.size(); i++) {
            size += varintSize(vector.indexOf(counts.actor(i)));
        }
        return size;
    }

    static int encodeContext(Context context, byte[] target, int offset) {
        int at = offset;
        target[at++] = CONTEXT_FORMAT;
        target[at++] = (byte) ((context.hasFloor ? FLAG_FLOOR : 0) | (context.type != 0 ? FLAG_MEMBERS : 0));
        at = putFloor(context, target, at);
        at = putBody(context, target, at);
        if (context.type != 0) {
            at = putMembers(context, target, at);
        }
        return at - offset;
    }

    /** Writes the type and the members; returns where they end. */
    static int putMembers(Context context, byte[] target, int offset) {
        target[offset] = (byte) context.type;
        return putVector(context.members, target, offset + 1);
    }

    static int putFloor(Context context, byte[] target, int offset) {
        return context.hasFloor
                ? putLong(target, putLong(target, offset, context.floorHlc), context.floorActor)
                : offset;
    }

    static int putBody(Context context, byte[] target, int offset) {
        return putCounts(context.counts, context.vector, target, putVector(context.vector, target, offset));
    }

    static int putVector(VersionVector vector, byte[] target, int offset) {
        int at = putVarint(target, offset, vector.size());
        for (int i = 0; i < vector.size(); i++) {
            at = putLong(target, at, vector.actor(i));
            at = putLong(target, at, vector.hlc(i));
        }
        return at;
    }

    static int putCounts(ActorCounts counts, VersionVector vector, byte[] target, int offset) {
        int at = putVarint(target, offset, counts.size());
        for (int i = 0; i < counts.size(); i++) {
            at = putVarint(target, at, vector.indexOf(counts.actor(i)));
            at = putLong(target, at, counts.hlc(i));
            at = putLong(target, at, counts.sum(i));
        }
        return at;
    }

    /** @throws IllegalArgumentException when the bytes are no context */
    static void decodeContext(Context into, byte[] source, int offset, int size) {
        ByteSource in = new ByteSource().set(source, offset, size);
        into.clear();
        check(in.u8() == CONTEXT_FORMAT, "the format of a context");
        int flags = in.u8();
        check((flags & ~(FLAG_FLOOR | FLAG_MEMBERS)) == 0, "flags");
        readFloor(into, in, (flags & FLAG_FLOOR) != 0);
        readBody(into, in);
        if ((flags & FLAG_MEMBERS) != 0) {
            readMembers(into, in);
        }
        in.requireEnd();
    }

    static void readFloor(Context context, ByteSource in, boolean present) {
        if (present) {
            context.raiseFloor(in.i64(), in.i64());
        }
    }

    static void readBody(Context context, ByteSource in) {
        readVector(context, context.vector, in);
        readCounts(context, context.counts, in);
    }

    static void readMembers(Context context, ByteSource in) {
        context.type = in.u8();
        readVector(context, context.members, in);
        check(
                (context.type & ~Context.ADDS) != 0 && !context.members.isEmpty(),
                "a collection without a type or members");
    }

    static void readVector(Context context, VersionVector vector, ByteSource in) {
        int actors = in.varint(MAX_COUNT);
        for (int i = 0; i < actors; i++) {
            long actor = in.i64();
            long hlc = in.i64();
            check(i == 0 || Long.compareUnsigned(vector.actor(i - 1), actor) < 0, "actors out of order");
            check(!context.isThroughFloor(hlc, actor), "an actor whose events the floor covers");
            vector.append(actor, hlc);
        }
    }

    static void readCounts(Context context, ActorCounts counts, ByteSource in) {
        int count = in.varint(MAX_COUNT);
        int before = -1;
        for (int i = 0; i < count; i++) {
            int index = readActor(context, in);
            long hlc = in.i64();
            check(index > before, "counts out of order");
            checkKnown(context, index, hlc);
            counts.append(context.vector.actor(index), hlc, in.i64());
            before = index;
        }
    }

    static int readActor(Context context, ByteSource in) {
        return in.varint(context.vector.size() - 1);
    }

    /** An event that is here is in the vector, and none that the floor made void. */
    static void checkKnown(Context context, int actorIndex, long hlc) {
        long actor = context.vector.actor(actorIndex);
        check(
                Long.compareUnsigned(hlc, context.vector.hlc(actorIndex)) <= 0 && !context.isThroughFloor(hlc, actor),
                "an event outside the context");
    }

    static void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException("malformed causal record: " + otherwise);
        }
    }
}
