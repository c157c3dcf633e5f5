package io.ringtail.bench.mixes;

import io.ringtail.bench.mixes.Family.Fill;
import io.ringtail.bench.mixes.Family.Use;
import io.ringtail.bench.mixes.Mix.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Many keys of one {@link Family} that are all alike. Immutable.
 *
 * @param size the elements of each key
 */
record SweptKeys(Family family, int size, Variant variant, int keys) {
    static final List<Integer> SIZES = List.of(5, 100, 5000);
    static final int KEYS_MAX = 10_000;

    private static final int KEYS_MIN = 40;
    private static final int ELEMENTS = 100_000;
    /** Beyond this size, the pipelines of fifty clients that all work on whole values would take seconds. */
    private static final int PIPELINED_SIZE_MAX = 100;

    private static final Pattern VARIABLE = Pattern.compile("\\$([a-z]+)");

    /** What is special about the keys. */
    enum Variant {
        plain,
        expiring,
        tagged
    }

    /** Larger values get fewer keys. */
    static SweptKeys of(Family family, int size, Variant variant, int keysMax) {
        int keys = family.hasElements() ? Math.max(KEYS_MIN, ELEMENTS / size) : keysMax;
        return new SweptKeys(family, size, variant, Math.min(keys, keysMax));
    }

    String name() {
        return family.name() + "-" + size + (variant == Variant.plain ? "" : "-" + variant);
    }

    /** The data that some operations need. */
    List<Operation> fills(List<Use> uses) {
        List<Operation> fills = new ArrayList<>();
        List<Fill> steps = new ArrayList<>(family.fills());
        if (variant == Variant.expiring) {
            steps.add(new Fill(false, "EXPIRE $key 86400"));
        }
        boolean needsTwins = uses.stream().anyMatch(use -> use.commands().contains("$twin"));
        for (String role : needsTwins ? List.of("$key", "$twin") : List.of("$key")) {
            for (Fill step : steps) {
                String commands = resolve(step.commands().replace("$key", role), "{mod:" + keys + "}");
                fills.add(new Operation(step.isForEachElement() ? keys * size : keys, true, new Template(commands)));
            }
        }
        return fills;
    }

    Operation operation(Use use, int weight) {
        String commands = resolve(use.commands(), "{same}").replaceFirst("\\{same}", "{uniform:" + keys + "}");
        return new Operation(weight, use.writes(), new Template(commands));
    }

    int pipelineMax(Use use) {
        return use.isWhole() && (size > PIPELINED_SIZE_MAX || !family.hasElements()) ? 1 : Integer.MAX_VALUE;
    }

    private String resolve(String commands, String keyNumber) {
        return VARIABLE.matcher(commands).replaceAll(found -> switch (found.group(1)) {
            case "key", "twin", "spare" -> key(found.group(1), keyNumber);
            case "new", "newer" -> key(found.group(1), "{index}");
            case "size" -> Integer.toString(size);
            case "any" -> "{random:" + size + "}";
            case "i" -> "{div:" + keys + "}";
            default -> throw new IllegalStateException("there is no variable " + found.group());
        });
    }

    private String key(String role, String number) {
        return name() + ":" + role + ":" + (variant == Variant.tagged ? "{" + number + "}" : number);
    }
}
