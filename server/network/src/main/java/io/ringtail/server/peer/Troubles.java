package io.ringtail.server.peer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Why nodes could not be reached when that was last tried, by the address that was tried: for whoever waits for them.
 * Noted by the links of the control loop. Safe for concurrent use.
 */
public final class Troubles {
    /** Addresses; of more nothing is noted. */
    static final int SIZE_MAX = 1024;

    private final Map<String, String> byAddress = new ConcurrentHashMap<>();

    /** @param reason null when the node has been reached */
    void note(String host, int port, @Nullable String reason) {
        String address = address(host, port);
        if (reason == null) {
            byAddress.remove(address);
        } else if (byAddress.size() < SIZE_MAX || byAddress.containsKey(address)) {
            byAddress.put(address, reason);
        }
    }

    /** Null when the node was reached, or nothing has come of the first attempt yet. */
    public @Nullable String of(String host, int port) {
        return byAddress.get(address(host, port));
    }

    private static String address(String host, int port) {
        return host + ':' + port;
    }
}
