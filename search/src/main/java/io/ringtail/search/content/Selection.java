package io.ringtail.search.content;

import java.util.List;

/**
 * What is to be read of a key. Immutable.
 *
 * @param isWhole all fields of a hash, or the path {@code $} of a JSON document
 * @param names further fields of a hash, or JSON paths
 */
public record Selection(boolean isWhole, List<String> names) {
    public Selection {
        names = List.copyOf(names);
    }
}
