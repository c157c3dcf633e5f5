package io.ringtail.simulation.old;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one Redis would hold. A key that is gone stays here as an expired value, so that it is read with the commands of
 * its last type: a cache that has outlived the key shows only to those. Immutable.
 */
record KeyModel(Map<String, ModelValue> values) {
    static final KeyModel EMPTY = new KeyModel(Map.of());

    private static final long LONG_AGO_MILLIS = 1;

    @Nullable
    ModelValue get(String key, long nowMillis) {
        return values.get(key) instanceof ModelValue value ? value.at(nowMillis) : null;
    }

    ValueType lastType(String key) {
        return values.get(key) instanceof ModelValue value ? value.type() : ValueType.STRING;
    }

    KeyModel with(String key, ModelValue value) {
        Map<String, ModelValue> changed = new TreeMap<>(values);
        changed.put(key, value);
        return new KeyModel(changed);
    }

    KeyModel without(String key) {
        return with(key, ModelValue.empty(lastType(key)).endingAt(LONG_AGO_MILLIS));
    }

    KeyModel without(List<String> keys) {
        KeyModel left = this;
        for (String key : keys) {
            left = left.without(key);
        }
        return left;
    }

    /** Whether one of the keys, or one of their fields, expires in a span. Both ends are inclusive. */
    boolean expiresBetween(List<String> keys, long fromMillis, long throughMillis) {
        return keys.stream()
                .map(values::get)
                .filter(Objects::nonNull)
                .flatMapToLong(ModelValue::deadlines)
                .anyMatch(millis -> millis >= fromMillis && millis <= throughMillis);
    }

    /** The reads that show all of a key at a time. */
    List<Probe> probes(String key, long nowMillis) {
        ModelValue value = get(key, nowMillis);
        long endMillis = value == null ? -2 : value.endMillis() == 0 ? -1 : value.endMillis();
        List<Probe> probes = new ArrayList<>(lastType(key).probes(key, value == null ? List.of() : value.items()));
        if (value == null) {
            probes.addAll(List.of(Probe.of("LLEN " + key, "0"), Probe.of("ZCARD " + key, "0")));
        }
        probes.add(Probe.of("TYPE " + key, value == null ? "none" : value.type().title));
        probes.add(Probe.of("PEXPIRETIME " + key, Long.toString(endMillis)));
        return probes;
    }
}
