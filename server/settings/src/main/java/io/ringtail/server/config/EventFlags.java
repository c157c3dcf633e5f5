package io.ringtail.server.config;

/** The letters of {@code notify-keyspace-events}. Pure. */
public final class EventFlags {
    /** What {@code A} stands for. */
    private static final String ALL = "g$lshzxetd";

    /** The kinds of channels that name the fields of a hash. */
    public static final String SUBKEYS = "STIV";

    /** {@code a} is for arrays, which do not exist here. */
    private static final String ORDER = ALL + "anocKEm" + SUBKEYS;

    private EventFlags() {}

    /** Each letter once, and {@code A} spelt out. Other characters are left out. */
    public static String spelt(String flags) {
        String given = flags.replace("A", ALL);
        StringBuilder spelt = new StringBuilder();
        ORDER.chars().filter(letter -> given.indexOf(letter) >= 0).forEach(spelt::appendCodePoint);
        return spelt.toString();
    }

    public static boolean hasAny(String flags, String letters) {
        return letters.chars().anyMatch(letter -> flags.indexOf(letter) >= 0);
    }

    static String canonical(String text) {
        if (!text.chars().allMatch(letter -> letter == 'A' || ORDER.indexOf(letter) >= 0)) {
            throw new IllegalArgumentException("Invalid event class character. Use 'Ag$lshzxeKEtmdnocaSTIV'.");
        }
        return spelt(text).replace(ALL, "A");
    }
}
