package io.ringtail.server.metrics;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/**
 * The error replies that a node's own clients get, by their code, which is the first word. An error counts at the node
 * of its client, wherever the command has run. Safe for concurrent use.
 *
 * <p>A script may answer with any text. So only the server's own codes become labels of metrics. {@code INFO} also
 * lists a bounded number of words that look like codes, as Redis does.
 */
public final class ErrorCounts {
    /** What the command that has failed was to do with data. */
    public enum Access {
        READ,
        WRITE,
        NONE
    }

    private static final String OTHER = "OTHER";

    /** These codes say that the service has failed. All others blame the request. */
    private static final Set<String> OUTAGE_CODES = Set.of("CLUSTERDOWN", "MISCONF", "NOREPLICAS", "TIMEOUT");

    private static final Set<String> REQUEST_CODES = Set.of(
            "BUSY",
            "BUSYGROUP",
            "BUSYKEY",
            "CROSSSLOT",
            "DENIED",
            "ERR",
            "EXECABORT",
            "INVALIDOBJ",
            "IOERR",
            "NOAUTH",
            "NOGROUP",
            "NOPERM",
            "NOPROTO",
            "NOSCRIPT",
            "NOTBUSY",
            "NOTREADY",
            "OOM",
            "UNBLOCKED",
            "UNKILLABLE",
            "WRONGPASS",
            "WRONGTYPE",
            OTHER);

    /** The longest first word that is a code. */
    public static final int CODE_CHARS_MAX = 32;

    private static final int FOREIGN_CODES_MAX = 128;
    private static final Pattern CODE = Pattern.compile("[A-Z][A-Z0-9_]*");

    /** Its keys never change. */
    private final Map<String, LongAdder> own = new HashMap<>();

    private final Map<String, LongAdder> foreign = new ConcurrentHashMap<>();
    private final LongAdder failedReads = new LongAdder();
    private final LongAdder failedWrites = new LongAdder();
    private volatile Runnable outageListener = () -> {};

    ErrorCounts() {
        OUTAGE_CODES.forEach(code -> own.put(code, new LongAdder()));
        REQUEST_CODES.forEach(code -> own.put(code, new LongAdder()));
    }

    /** Counts one error reply, given without its minus sign. Its first word is enough. */
    public void count(String reply, Access access) {
        int space = reply.indexOf(' ');
        String code = space < 0 ? reply : reply.substring(0, space);
        LongAdder counter = own.get(code);
        (counter != null ? counter : foreignCounter(code)).increment();
        if (access != Access.NONE && OUTAGE_CODES.contains(code)) {
            (access == Access.WRITE ? failedWrites : failedReads).increment();
            outageListener.run();
        }
    }

    /** The listener runs for each read or write that the service fails, on its thread and before its reply is sent. */
    public void whenOutage(Runnable listener) {
        outageListener = listener;
    }

    private synchronized LongAdder foreignCounter(String word) {
        boolean isCode = word.length() <= CODE_CHARS_MAX && CODE.matcher(word).matches();
        return isCode && (foreign.size() < FOREIGN_CODES_MAX || foreign.containsKey(word))
                ? foreign.computeIfAbsent(word, _ -> new LongAdder())
                : Objects.requireNonNull(own.get(OTHER));
    }

    /** The codes that have occurred, in order. */
    public Map<String, Long> occurred() {
        Map<String, Long> sums = new TreeMap<>();
        own.forEach((code, count) -> sums.put(code, count.sum()));
        foreign.forEach((code, count) -> sums.put(code, count.sum()));
        sums.values().removeIf(count -> count == 0);
        return sums;
    }

    /** Every code of the server's own, in order: a rate needs the zero before the first error. The rest is OTHER. */
    public Map<String, Long> byOwnCode() {
        Map<String, Long> sums = new TreeMap<>();
        own.forEach((code, count) -> sums.put(code, count.sum()));
        foreign.values().forEach(count -> sums.merge(OTHER, count.sum(), Long::sum));
        return sums;
    }

    public long total() {
        return byOwnCode().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Reads that the service has failed. */
    public long failedReads() {
        return failedReads.sum();
    }

    /** Writes that the service has refused, or whose outcome it does not know. */
    public long failedWrites() {
        return failedWrites.sum();
    }

    void reset() {
        own.values().forEach(LongAdder::reset);
        foreign.clear();
        failedReads.reset();
        failedWrites.reset();
    }
}
