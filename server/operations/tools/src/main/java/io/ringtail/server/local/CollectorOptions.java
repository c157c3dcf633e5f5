package io.ringtail.server.local;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets a user's JVM options choose another garbage collector. {@code packaging/jvm.sh} does the same for the launcher.
 * Stateless.
 */
public final class CollectorOptions {
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use[A-Za-z0-9]+GC");

    /** A fixed young generation would keep other collectors from meeting their goals for pauses. */
    private static final Pattern SERIAL_TUNING = Pattern.compile("-Xmn.*|-XX:(Target)?SurvivorRatio=.*");

    private CollectorOptions() {}

    /** Returns {@code usual} and then {@code given}, without the usual collector and its tuning if another is given. */
    public static List<String> combine(List<String> usual, List<String> given) {
        List<String> chosen =
                given.stream().filter(COLLECTOR.asMatchPredicate()).toList();
        boolean isSerial = chosen.isEmpty()
                ? usual.stream().filter(COLLECTOR.asMatchPredicate()).allMatch("-XX:+UseSerialGC"::equals)
                : chosen.contains("-XX:+UseSerialGC");
        Stream<String> kept = usual.stream()
                .filter(option -> chosen.isEmpty() || !COLLECTOR.matcher(option).matches())
                .filter(option -> isSerial || !SERIAL_TUNING.matcher(option).matches());
        return Stream.concat(kept, given.stream()).toList();
    }
}
