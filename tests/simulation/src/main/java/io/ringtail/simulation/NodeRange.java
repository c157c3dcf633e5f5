package io.ringtail.simulation;

import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** How many nodes a run may begin with. Both ends are inclusive. Immutable. */
record NodeRange(int least, int most) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

    /** Reads {@code 5} or {@code 3-12}. */
    static final class Parser implements ITypeConverter<NodeRange> {
        @Override
        public NodeRange convert(String text) {
            Matcher parts = FORM.matcher(text);
            if (parts.matches()) {
                int least = Integer.parseInt(parts.group(1));
                int most = parts.group(2) == null ? least : Integer.parseInt(parts.group(2));
                if (least <= most && most <= SimulationOptions.MAX_NODES && (least > 0 || most == 0)) {
                    return new NodeRange(least, most);
                }
            }
            throw new TypeConversionException(
                    "'" + text + "' is no count or range within 1-" + SimulationOptions.MAX_NODES);
        }
    }

    /** The cost of a run grows with the square of its nodes. So each size gets about the same share of the time. */
    int countFor(long seed) {
        if (least == most) {
            return least;
        }
        double inverse = new SplittableRandom(~seed).nextDouble(1.0 / (most + 1), 1.0 / least);
        return Math.clamp((int) (1 / inverse), least, most);
    }
}
