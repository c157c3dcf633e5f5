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
 * The keys that the next commands of a pipeline will ask for. They are made internal keys once, for the prefetch, and
 * {@link Call#key(int)} uses them again. Confined to the thread of its call.
 */
final class ExpectedKeys {
    private final Execution execution;
    private final OpenCollection collection;
    private final Key[] expectedKeys = new Key[Execution.PREFETCH_MAX];
    private final Key[] expectedMembers = new Key[Execution.PREFETCH_MAX];
    private final int[] expectedOffsets = new int[Execution.PREFETCH_MAX];
    private byte @Nullable [] expectedArray;
    private int expectedDatabase;
    private int expectedCount;
    private int expectedNext;

    ExpectedKeys(Execution execution, OpenCollection collection) {
        this.execution = execution;
        this.collection = collection;
        Arrays.setAll(expectedKeys, i -> new Key());
        Arrays.setAll(expectedMembers, i -> new Key());
    }

    /**
     * Prefetches the keys of the next requests. If the last collection was one whose elements have records of their
     * own, it also prefetches the first element that each request names.
     */
    void expect(RequestPreview preview, int inDatabase, CommandTable commands) {
        int count = 0;
        int memberCount = 0;
        boolean readsAhead = execution.ahead().readsAhead();
        for (int i = 0; i < preview.count(); i++) {
            int size = preview.size(i);
            if (size <= Key.MAX_USER_KEY_SIZE) {
                expectedOffsets[count] = preview.offset(i);
                Key key = expectedKeys[count++].set(inDatabase, preview.array(), preview.offset(i), size);
                if (readsAhead && readsFirstKey(preview, i, commands)) {
                    execution.ahead().readAhead(key);
                }
                CollectionType type = collection.isLarge() ? elementType(preview, i, commands) : null;
                if (type != null) {
                    MemberKeys.set(
                            expectedMembers[memberCount++],
                            key,
                            type.id(),
                            preview.array(),
                            preview.secondOffset(i),
                            preview.secondSize(i));
                }
            }
        }
        expectedArray = preview.array();
        expectedDatabase = inDatabase;
        expectedCount = count;
        expectedNext = 0;
        execution.ahead().prefetch(expectedKeys, count);
        if (memberCount > 0) {
            execution.ahead().prefetch(expectedMembers, memberCount);
        }
    }

    private static boolean readsFirstKey(RequestPreview preview, int index, CommandTable commands) {
        Command command = commands.find(preview.array(), preview.nameOffset(index), preview.nameSize(index));
        return command != null && command.firstKey() == 1 && !command.has(CommandFlag.OVERWRITES);
    }

    private static @Nullable CollectionType elementType(RequestPreview preview, int index, CommandTable commands) {
        return preview.secondSize(index) >= 0 && preview.size(index) + preview.secondSize(index) <= MemberKeys.MAX_SIZE
                ? commands.elementType(preview.array(), preview.nameOffset(index), preview.nameSize(index))
                : null;
    }

    /** The expected key that argument {@code index} names; null when that is another. */
    @Nullable
    Key find(Request request, int database, int index) {
        if (expectedCount == 0 || request.array() != expectedArray || database != expectedDatabase) {
            return null;
        }
        int offset = request.offset(index);
        // Offsets ascend, as the commands come.
        while (expectedNext < expectedCount && expectedOffsets[expectedNext] < offset) {
            expectedNext++;
        }
        boolean isFound = expectedNext < expectedCount
                && expectedOffsets[expectedNext] == offset
                && expectedKeys[expectedNext].userKeySize() == request.size(index);
        return isFound ? expectedKeys[expectedNext] : null;
    }

    /** Forgets what was expected: the bytes it was read from may change. */
    void clear() {
        expectedCount = 0;
        expectedArray = null;
    }
}
