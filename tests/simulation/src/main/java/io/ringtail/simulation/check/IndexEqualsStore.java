package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Proves that each index of a node at rest has the documents that a scan of the node's store finds, and no others. */
public final class IndexEqualsStore {
    /**
     * One index at one node. A document is its key and the value of one field, with a blank between them.
     *
     * @param indexed null if the node has not opened the index
     */
    public record Documents(String index, @Nullable List<String> indexed, Set<String> stored) {}

    private IndexEqualsStore() {}

    /** @param ofNodes by the index of the node */
    public static List<Violation> check(Map<Integer, List<Documents>> ofNodes) {
        List<Violation> violations = new ArrayList<>();
        ofNodes.forEach((node, indexes) -> {
            for (Documents documents : indexes) {
                if (difference(documents) instanceof String what) {
                    violations.add(new Violation(IndexEqualsStore.class, documents.index + " at n" + node, what));
                }
            }
        });
        return violations;
    }

    private static @Nullable String difference(Documents documents) {
        if (documents.indexed == null) {
            return "it is not open";
        }
        Set<String> lacking = new TreeSet<>(documents.stored);
        List<String> surplus = new ArrayList<>();
        for (String document : documents.indexed) {
            if (!lacking.remove(document)) {
                surplus.add(document);
            }
        }
        return lacking.isEmpty() && surplus.isEmpty()
                ? null
                : "only the store has " + lacking + ", and only the index has " + surplus;
    }
}
