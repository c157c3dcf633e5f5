package io.ringtail.server.command;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestPreview;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the next commands will ask for. They are made internal keys once, for the prefetch, and
 * {@link Call#key(int)} uses those of a pipeline again. Confined to the thread of its call.
 */
public final class ExpectedKeys {
    /** What is known of a command by its name, which is a slice of an array. */
    public interface Commands {
        boolean readsFirstKey(byte[] array, int offset, int size);

        /** The type whose element the second argument names; null if it names none. */
        @Nullable
        CollectionType elementType(byte[] array, int offset, int size);
    }

    private final Execution execution;
    private final OpenCollection collection;

    // What the next prefetch brings closer.
    private final Key[] keys = new Key[Execution.PREFETCH_MAX];
    private final Key[] members = new Key[Execution.PREFETCH_MAX];
    private int keyCount;
    private int memberCount;

    // For each request of a pipeline, where its key stands and which of the keys that is.
    private final int[] expectedOffsets = new int[Execution.PREFETCH_MAX];
    private final int[] expectedIndexes = new int[Execution.PREFETCH_MAX];
    private byte @Nullable [] expectedArray;
    private int expectedDatabase;
    private int expectedCount;
    private int expectedNext;

    ExpectedKeys(Execution execution, OpenCollection collection) {
        this.execution = execution;
        this.collection = collection;
        Arrays.setAll(keys, i -> new Key());
        Arrays.setAll(members, i -> new Key());
    }

    /** Prefetches the keys of a pipeline's next requests. */
    public void expect(RequestPreview preview, int inDatabase, Commands commands) {
        // A batch that ran out of memory may have left keys behind.
        keyCount = 0;
        memberCount = 0;
        boolean readsAhead = execution.ahead().readsAhead();
        int count = 0;
        int last = -1;
        for (int i = 0; i < preview.count(); i++) {
            if (!hasKey(preview, i)) {
                continue;
            }
            // Clients often send several commands on one key, such as a change and its expiry.
            if (last < 0 || !haveSameKey(preview, last, i)) {
                addKey(preview, i, inDatabase);
            }
            last = i;
            expectedOffsets[count] = preview.offset(i);
            expectedIndexes[count++] = keyCount - 1;
            if (readsAhead && commands.readsFirstKey(preview.array(), preview.nameOffset(i), preview.nameSize(i))) {
                execution.ahead().readAhead(keys[keyCount - 1]);
            }
            maybeAddMember(preview, i, commands);
        }
        expectedArray = preview.array();
        expectedDatabase = inDatabase;
        expectedCount = count;
        expectedNext = 0;
        prefetch();
    }

    /** Adds the first key of some requests to the next {@link #prefetch}, if that has room. */
    public void gather(RequestPreview preview, int inDatabase, Commands commands) {
        clear();
        for (int i = 0; i < preview.count() && keyCount < keys.length; i++) {
            if (hasKey(preview, i)) {
                addKey(preview, i, inDatabase);
                maybeAddMember(preview, i, commands);
                return;
            }
        }
    }

    public void prefetch() {
        int keysAdded = keyCount;
        int membersAdded = memberCount;
        keyCount = 0;
        memberCount = 0;
        execution.ahead().prefetch(keys, keysAdded);
        if (membersAdded > 0) {
            execution.ahead().prefetch(members, membersAdded);
        }
    }

    private static boolean hasKey(RequestPreview preview, int index) {
        return preview.size(index) >= 0 && preview.size(index) <= Key.MAX_USER_KEY_SIZE;
    }

    private static boolean haveSameKey(RequestPreview preview, int one, int other) {
        byte[] array = preview.array();
        int size = preview.size(one);
        int at = preview.offset(one);
        int otherAt = preview.offset(other);
        // Most keys that differ do so in their last byte.
        return size == preview.size(other)
                && array[at + size - 1] == array[otherAt + size - 1]
                && Arrays.equals(array, at, at + size, array, otherAt, otherAt + size);
    }

    private void addKey(RequestPreview preview, int index, int inDatabase) {
        keys[keyCount].set(inDatabase, preview.array(), preview.offset(index), preview.size(index));
        keyCount++;
    }

    /** Adds the first element that a request names, if the last collection had records for its elements. */
    private void maybeAddMember(RequestPreview preview, int index, Commands commands) {
        CollectionType type = collection.isLarge() ? elementType(preview, index, commands) : null;
        if (type != null) {
            int offset = preview.secondOffset(index);
            Key key = keys[keyCount - 1];
            MemberKeys.set(members[memberCount], key, type.id(), preview.array(), offset, preview.secondSize(index));
            memberCount++;
        }
    }

    private static @Nullable CollectionType elementType(RequestPreview preview, int index, Commands commands) {
        return preview.secondSize(index) >= 0 && preview.size(index) + preview.secondSize(index) <= MemberKeys.MAX_SIZE
                ? commands.elementType(preview.array(), preview.nameOffset(index), preview.nameSize(index))
                : null;
    }

    /** The expected key that argument {@code index} names; null when that is another. */
    public @Nullable Key find(Request request, int database, int index) {
        if (expectedCount == 0 || request.array() != expectedArray || database != expectedDatabase) {
            return null;
        }
        int offset = request.offset(index);
        // Offsets ascend, as the commands come.
        while (expectedNext < expectedCount && expectedOffsets[expectedNext] < offset) {
            expectedNext++;
        }
        if (expectedNext == expectedCount || expectedOffsets[expectedNext] != offset) {
            return null;
        }
        Key key = keys[expectedIndexes[expectedNext]];
        return key.userKeySize() == request.size(index) ? key : null;
    }

    /** Forgets what was expected: the bytes it was read from may change. */
    public void clear() {
        expectedCount = 0;
        expectedArray = null;
    }
}
