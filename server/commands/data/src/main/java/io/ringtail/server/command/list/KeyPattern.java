package io.ringtail.server.command.list;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.ScratchMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What follows {@code BY} or {@code GET} in {@code SORT}: a key in which an element takes the place of the first star,
 * and behind {@code ->} a field of that key. {@code #} is the element itself. Immutable.
 */
final class KeyPattern {
    static final KeyPattern ITSELF = new KeyPattern(new byte[] {'#'});

    private static final byte[] NOTHING = {};

    private final byte[] pattern;
    private final int star;
    private final int keyEnd;

    KeyPattern(byte[] pattern) {
        String text = new String(pattern, StandardCharsets.ISO_8859_1);
        this.pattern = pattern;
        this.star = text.indexOf('*');
        int arrow = text.indexOf("->", star + 1);
        this.keyEnd = arrow < 0 || arrow + 2 == pattern.length ? pattern.length : arrow;
    }

    boolean namesKeys() {
        return star >= 0;
    }

    /** The value for each element; null where there is none. */
    List<byte @Nullable []> lookUp(Call call, List<byte[]> elements, ScratchMemory memory) {
        List<byte @Nullable []> values = new ArrayList<>(elements.size());
        if (namesKeys()) {
            Key[] keys = elements.stream().flatMap(element -> keyOf(call, element).stream())
                    .peek(key -> memory.keep(key.bytes()))
                    .toArray(Key[]::new);
            call.data().expect(keys, keys.length);
        }
        boolean isItself = Arrays.equals(pattern, ITSELF.pattern);
        // A list may repeat an element, and each further read of its key would be a round trip of its own.
        Map<ByteBuffer, Optional<byte[]>> known = new HashMap<>();
        Function<ByteBuffer, Optional<byte[]>> reader = each -> keyOf(call, each.array()).map(at -> valueAt(call, at));
        for (byte[] element : elements) {
            byte[] value = isItself ? element : known.computeIfAbsent(ByteBuffer.wrap(element), reader).orElse(null);
            if (this != ITSELF) {
                memory.keep(value == null ? NOTHING : value);
            }
            values.add(value);
        }
        return values;
    }

    private Optional<Key> keyOf(Call call, byte[] element) {
        if (!namesKeys() || keyEnd - 1L + element.length > Key.MAX_USER_KEY_SIZE) {
            return Optional.empty();
        }
        EntryBytes name = new EntryBytes().add(pattern, 0, star).add(element).add(pattern, star + 1, keyEnd - star - 1);
        return Optional.of(new Key().set(call.database(), name.array(), 0, name.size()));
    }

    private byte @Nullable [] valueAt(Call call, Key key) {
        if (keyEnd == pattern.length) {
            boolean isString = call.data().readRecord(key, call.record()) && !call.record().showsCollection();
            return isString ? call.record().value() : null;
        }
        OpenCollection hash = call.collection();
        OpenCollection.Found ignored = hash.open(key, CollectionType.HASH);
        return hash.find(pattern, keyEnd + 2, pattern.length - keyEnd - 2)
                ? Arrays.copyOfRange(hash.valueArray(), hash.valueOffset(), hash.valueOffset() + hash.valueSize())
                : null;
    }
}
