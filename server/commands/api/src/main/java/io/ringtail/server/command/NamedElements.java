package io.ringtail.server.command;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.protocol.Request;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Which arguments of a command name elements of the collections at its keys, so that those with records of their own can
 * be read before the command runs. Immutable.
 *
 * @param first the first such argument; 0 when they stand behind the word {@code FIELDS} and their number
 * @param step to the next one
 */
public record NamedElements(CollectionType type, int first, int step) {
    /** Bytes of its key's name that the records of all elements have which one command names. */
    private static final long MAX_KEY_BYTES = 64 << 20;

    /** The first argument that names an element; behind the last when none does. */
    int first(Request request) {
        if (first > 0) {
            return first;
        }
        for (int i = 2; i < request.count() - 1; i++) {
            if (request.is(i, "FIELDS")) {
                return i + 2;
            }
        }
        return request.count();
    }

    /** Makes the key of each named element of a collection in a key from {@code empty}, and hands it over. */
    public void forEach(Key of, Request request, Supplier<Key> empty, Consumer<Key> taker) {
        for (int i = first(request); i < request.count(); i += step) {
            if (of.userKeySize() + request.size(i) <= MemberKeys.MAX_SIZE) {
                taker.accept(MemberKeys.set(
                        empty.get(), of, type.id(), request.array(), request.offset(i), request.size(i)));
            }
        }
    }

    public int count(Request request) {
        return Math.max(0, (request.count() - first(request) + step - 1) / step);
    }

    /** Each element with a record of its own has the whole of its collection's key there. */
    public void checkBytes(Key key, Request request) {
        checkBytes(key, count(request));
    }

    public static void checkBytes(Key key, long elements) {
        if (elements * key.userKeySize() > MAX_KEY_BYTES) {
            throw new CommandFailure("ERR " + elements + " elements of a key of " + key.userKeySize()
                    + " bytes are too many for one command: at most " + MAX_KEY_BYTES + " bytes of keys");
        }
    }
}
