package io.ringtail.simulation.check;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A promise that was not kept. Immutable.
 *
 * @param checker the name of the promise
 * @param subject the key, node or bound it is about
 * @param what in words
 * @param evidence the operations that show it
 */
public record Violation(String checker, String subject, String what, List<Operation> evidence) {
    public Violation(Class<?> checker, String subject, String what, Operation... evidence) {
        this(checker.getSimpleName(), subject, what, List.of(evidence));
    }

    /** The first violation that a check finds among some things; null if there is none. */
    static <T> @Nullable Violation first(List<T> checked, Function<T, @Nullable Violation> check) {
        return checked.stream().map(check).filter(Objects::nonNull).findFirst().orElse(null);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(checker).append(", ").append(subject).append(": ").append(what);
        evidence.forEach(operation -> text.append("\n    ").append(operation));
        return text.toString();
    }
}
