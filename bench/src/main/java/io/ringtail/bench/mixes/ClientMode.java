package io.ringtail.bench.mixes;

import java.util.Locale;

/** How a client chooses the node for a key. */
enum ClientMode {
    /** By {@code CLUSTER SLOTS}. */
    CLUSTER,
    /** It knows one node, and sends everything there. */
    PLAIN;

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }
}
