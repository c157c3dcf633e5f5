package io.ringtail.simulation.old;

import io.ringtail.simulation.old.ModelValue.Item;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Draws changes that are valid for what a key holds. Keys die often, and mostly return as the same type with the same
 * names, because the remains of an earlier life can show only then. Confined to the world's thread.
 */
final class Edits {
    /** A short life ends before the next quiet span does. */
    static final int SHORT_LIFE_MILLIS_MAX = 900;

    static final int SHORT_LIFE_MILLIS_MIN = 400;
    private static final long LONG_LIFE_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

    /** In the simulation these give a header alone, records of elements, and an inode. */
    private static final int[] ITEM_COUNTS = {1, 1, 2, 5, 5, 12};

    /** These give plain values, pages, and values with records of their own. */
    private static final int[] PADDING_BYTES = {0, 0, 0, 0, 0, 60, 60, 500};

    private static final int NAMES = 14;
    private static final int COUNTED_NAMES = 2;

    /** Three of these overflow a sum of 64 bits. */
    private static final long HUGE = 4_000_000_000_000_000_000L;

    private static final List<ValueType> USUAL_TYPES = List.of(
            ValueType.STRING,
            ValueType.STRING,
            ValueType.SET,
            ValueType.HASH,
            ValueType.HASH,
            ValueType.LIST,
            ValueType.SORTED_SET);

    private final RandomGenerator random;
    private final boolean countsHugely;
    private int serial;

    Edits(RandomGenerator random) {
        this.random = random;
        this.countsHugely = random.nextInt(4) == 0;
    }

    /** @param other a key that a rename or a copy may replace */
    Edit draw(KeyModel model, String key, String other, long nowMillis) {
        ModelValue value = model.get(key, nowMillis);
        if (value == null) {
            Edit created = grow(model, key, ModelValue.empty(nextType(model, key)));
            return random.nextInt(3) == 0 ? created.then(expire(created.result(), key, nowMillis)) : created;
        }
        return switch (random.nextInt(12)) {
            case 0, 1 -> delete(model, List.of(key));
            case 2, 3 -> expire(model, key, nowMillis);
            case 4 -> key.equals(other) ? grow(model, key, value) : move(model, key, other, value);
            case 5 ->
                random.nextBoolean()
                        ? edit(model, key, value.endingAt(0), List.of("PERSIST " + key))
                        : setString(model, key);
            case 6, 7, 8 -> shrink(model, key, value, nowMillis);
            default -> grow(model, key, value);
        };
    }

    Edit grow(KeyModel model, String key, long nowMillis) {
        ModelValue value = model.get(key, nowMillis);
        return grow(model, key, value == null ? ModelValue.empty(nextType(model, key)) : value);
    }

    Edit setString(KeyModel model, String key) {
        return add(model, key, ModelValue.empty(ValueType.STRING));
    }

    static Edit delete(KeyModel model, List<String> keys) {
        return new Edit(keys, List.of("DEL " + String.join(" ", keys)), model.without(keys));
    }

    private ValueType nextType(KeyModel model, String key) {
        if (model.values().containsKey(key) && random.nextInt(4) != 0) {
            return model.lastType(key);
        }
        List<ValueType> types = random.nextInt(3) == 0 ? List.of(ValueType.values()) : USUAL_TYPES;
        return types.get(random.nextInt(types.size()));
    }

    private static Edit edit(KeyModel model, String key, ModelValue value, List<String> commands) {
        return new Edit(List.of(key), commands, model.with(key, value));
    }

    private Edit grow(KeyModel model, String key, ModelValue value) {
        boolean mayCount = value.type() == ValueType.STRING || value.type() == ValueType.HASH;
        String name = value.type() == ValueType.STRING ? "" : "e" + random.nextInt(COUNTED_NAMES);
        Item counter = value.item(name).orElse(new Item(name, "0", 0));
        return mayCount && !counter.value().endsWith("x") && random.nextInt(5) < 3
                ? count(model, key, value, counter)
                : add(model, key, value);
    }

    private Edit count(KeyModel model, String key, ModelValue value, Item counter) {
        long before = Long.parseLong(counter.value());
        long delta = countsHugely ? (before > HUGE / 2 ? -HUGE : HUGE) : 1 + random.nextInt(9);
        Item after = new Item(counter.name(), Long.toString(before + delta), counter.endMillis());
        String command = value.type() == ValueType.STRING ? "INCRBY " + key : "HINCRBY " + key + " " + counter.name();
        return edit(model, key, value.with(List.of(after)), List.of(command + " " + delta));
    }

    private Edit add(KeyModel model, String key, ModelValue value) {
        ValueType type = value.type();
        String padding = "x".repeat(PADDING_BYTES[random.nextInt(PADDING_BYTES.length)]);
        if (type == ValueType.STRING) {
            List<Item> sole = List.of(new Item("", ++serial + padding, 0));
            return edit(model, key, new ModelValue(type, sole, 0), type.add(key, sole));
        }
        List<Item> items = new ArrayList<>();
        int first = random.nextBoolean() ? 0 : random.nextInt(NAMES);
        for (int i = 0, count = ITEM_COUNTS[random.nextInt(ITEM_COUNTS.length)]; i < count; i++) {
            serial++;
            items.add(new Item(
                    type.reusesNames() ? "e" + (first + i) % NAMES : Integer.toString(serial), serial + padding, 0));
        }
        List<String> commands = new ArrayList<>(value.items().isEmpty() ? type.create(key) : List.of());
        commands.addAll(type.add(key, items));
        return edit(model, key, value.with(items), commands);
    }

    private Edit shrink(KeyModel model, String key, ModelValue value, long nowMillis) {
        if (!value.type().shrinks() || value.items().isEmpty()) {
            return grow(model, key, value);
        }
        List<Item> items = value.items();
        if (value.type() == ValueType.HASH) {
            // The counted fields come first.
            items = items.stream().sorted(Comparator.comparing(Item::name)).toList();
        }
        items = items.subList(0, Math.min(items.size(), ITEM_COUNTS[random.nextInt(ITEM_COUNTS.length)]));
        if (value.type() != ValueType.HASH || random.nextBoolean()) {
            return edit(model, key, value.without(items), value.type().remove(key, items));
        }
        long endMillis = drawEnd(nowMillis);
        List<Item> ending = items.stream()
                .map(item -> new Item(item.name(), item.value(), endMillis))
                .toList();
        String fields = items.size() + " " + items.stream().map(Item::name).collect(Collectors.joining(" "));
        return edit(
                model, key, value.with(ending), List.of("HPEXPIREAT " + key + " " + endMillis + " FIELDS " + fields));
    }

    private Edit expire(KeyModel model, String key, long nowMillis) {
        long endMillis = drawEnd(nowMillis);
        ModelValue value = Objects.requireNonNull(model.get(key, nowMillis));
        return edit(model, key, value.endingAt(endMillis), List.of("PEXPIREAT " + key + " " + endMillis));
    }

    private long drawEnd(long nowMillis) {
        return nowMillis
                + random.nextLong(
                        SHORT_LIFE_MILLIS_MIN, random.nextInt(4) == 0 ? LONG_LIFE_MILLIS_MAX : SHORT_LIFE_MILLIS_MAX);
    }

    private Edit move(KeyModel model, String from, String to, ModelValue value) {
        KeyModel copied = model.with(to, value);
        return random.nextBoolean()
                ? new Edit(List.of(from, to), List.of("RENAME " + from + " " + to), copied.without(from))
                : new Edit(List.of(from, to), List.of("COPY " + from + " " + to + " REPLACE"), copied);
    }
}
