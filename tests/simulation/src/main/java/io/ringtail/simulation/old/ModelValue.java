package io.ringtail.simulation.old;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a key holds in the {@link KeyModel}. A string is one item without a name. Immutable.
 *
 * @param endMillis when the key expires; 0 is never
 */
record ModelValue(ValueType type, List<Item> items, long endMillis) {
    /** @param endMillis when a field of a hash expires; 0 is never */
    record Item(String name, String value, long endMillis) {}

    static ModelValue empty(ValueType type) {
        return new ModelValue(type, List.of(), 0);
    }

    Optional<Item> item(String name) {
        return items.stream().filter(item -> item.name.equals(name)).findFirst();
    }

    /** The items take the places of their namesakes, at the end. */
    ModelValue with(List<Item> added) {
        return withItems(Stream.concat(without(added).items.stream(), added.stream()));
    }

    ModelValue without(List<Item> removed) {
        Set<String> names = removed.stream().map(Item::name).collect(Collectors.toSet());
        return withItems(items.stream().filter(item -> !names.contains(item.name)));
    }

    ModelValue endingAt(long millis) {
        return new ModelValue(type, items, millis);
    }

    /** What is left at a time; null if the key does not exist then. */
    @Nullable
    ModelValue at(long nowMillis) {
        ModelValue left = withItems(items.stream().filter(item -> item.endMillis == 0 || item.endMillis > nowMillis));
        boolean isGone =
                (endMillis != 0 && endMillis <= nowMillis) || (left.items.isEmpty() && type != ValueType.STREAM);
        return isGone ? null : left;
    }

    LongStream deadlines() {
        return LongStream.concat(LongStream.of(endMillis), items.stream().mapToLong(Item::endMillis))
                .filter(millis -> millis != 0);
    }

    private ModelValue withItems(Stream<Item> others) {
        return new ModelValue(type, others.toList(), endMillis);
    }
}
