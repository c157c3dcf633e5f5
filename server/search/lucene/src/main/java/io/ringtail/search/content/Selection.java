package io.ringtail.search.content;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What is to be read of a key. Immutable.
 *
 * @param isWhole all fields of a hash, or the path {@code $} of a JSON document
 * @param names further fields of a hash, or JSON paths
 */
public record Selection(boolean isWhole, List<String> names) {
    /** The path of a whole JSON document. */
    public static final String ROOT_PATH = "$";

    public Selection {
        names = List.copyOf(names);
    }

    /** Selects each of some fields or paths once. */
    public static Selection of(boolean isOnJson, Collection<String> names) {
        Set<String> distinct = new LinkedHashSet<>(names);
        boolean isWhole = isOnJson && distinct.remove(ROOT_PATH);
        return new Selection(isWhole, List.copyOf(distinct));
    }

    public boolean isEmpty() {
        return !isWhole && names.isEmpty();
    }

    public Selection union(Selection other) {
        Set<String> both = new LinkedHashSet<>(names);
        both.addAll(other.names);
        return new Selection(isWhole || other.isWhole, List.copyOf(both));
    }
}
