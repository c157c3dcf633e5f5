package io.ringtail.cluster.topology;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How large a keyspace may grow, and which of its keys are deleted beyond that. Immutable.
 *
 * @param bytesMax of one copy of its keys and values, in the whole cluster; 0 for no limit
 */
public record Eviction(long bytesMax, Policy policy) {
    public static final Eviction NONE = new Eviction(0, Policy.NOEVICTION);

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18})([kmgt]?)(b?)");

    /** Redis' policies. Topologies store the ordinal. */
    public enum Policy {
        NOEVICTION,
        ALLKEYS_LRU,
        ALLKEYS_LFU,
        ALLKEYS_RANDOM,
        VOLATILE_LRU,
        VOLATILE_LFU,
        VOLATILE_RANDOM,
        VOLATILE_TTL;

        public static Policy of(String text) {
            return Stream.of(values()).filter(policy -> policy.text().equalsIgnoreCase(text)).findAny()
                    .orElseThrow(() -> new IllegalArgumentException("maxmemory-policy '" + text + "' is none of "
                            + Stream.of(values()).map(Policy::text).collect(Collectors.joining(" "))));
        }

        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Whether it matters when or how often a key was used. */
        public boolean goesByUse() {
            return this == ALLKEYS_LRU || this == ALLKEYS_LFU || this == VOLATILE_LRU || this == VOLATILE_LFU;
        }
    }

    public Eviction {
        if (bytesMax < 0) {
            throw new IllegalArgumentException("maxmemory is " + bytesMax);
        }
        if (bytesMax > 0 && policy == Policy.NOEVICTION) {
            throw new IllegalArgumentException("maxmemory needs a maxmemory-policy that evicts, such as allkeys-lru");
        }
    }

    /** What Redis' two settings come to. With {@code noeviction} the size limits nothing. */
    public static Eviction of(long bytesMax, String policyName) {
        Policy policy = Policy.of(policyName);
        return policy == Policy.NOEVICTION ? NONE : new Eviction(bytesMax, policy);
    }

    public boolean isOn() {
        return bytesMax > 0;
    }

    /** @param expireAtMillis of a key; 0 for never */
    public boolean mayEvict(long expireAtMillis) {
        return isOn() && (expireAtMillis != 0 || policy.compareTo(Policy.VOLATILE_LRU) < 0);
    }

    /** Null leaves an option as it is. {@code noeviction} by itself takes the limit away. */
    Eviction with(@Nullable String size, @Nullable String policyName) {
        Policy next = policyName == null ? policy : Policy.of(policyName);
        return new Eviction(size != null ? bytes("maxmemory", size) : next == Policy.NOEVICTION ? 0 : bytesMax, next);
    }

    /** Reads the size that an option of a keyspace has. */
    static long bytes(String option, String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (size.matches()) {
            long unit = (long) Math.pow(size.group(3).isEmpty() ? 1000 : 1024, " kmgt".indexOf(size.group(2)));
            long count = Long.parseLong(size.group(1));
            if (count <= Long.MAX_VALUE / unit) {
                return count * unit;
            }
        }
        throw new IllegalArgumentException(option + " '" + text + "' is no size such as 500mb");
    }
}
