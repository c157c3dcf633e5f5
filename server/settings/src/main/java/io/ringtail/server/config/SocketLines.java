package io.ringtail.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Collects the mistakes in the settings of the Unix socket. Released versions ignored these settings, so a mistake
 * stops only a server that {@linkplain Configuration#needsUnixSocket needs the socket}. Any other server starts without
 * a socket, and never with one whose permissions are not the wanted ones. Confined to the thread of its reader.
 */
final class SocketLines {
    private static final Set<Setting> SETTINGS =
            Set.of(Settings.UNIXSOCKET, Settings.UNIXSOCKETPERM, Settings.UNIXSOCKETGROUP);

    private final List<String> mistakes = new ArrayList<>();
    private boolean hasBadPath;

    static boolean concern(Setting setting) {
        return SETTINGS.contains(setting);
    }

    void addMistake(Setting setting, String mistake) {
        hasBadPath |= setting == Settings.UNIXSOCKET;
        mistakes.add(mistake);
    }

    /** Adds what there is to say to one of the lists, once all settings are read. */
    void finish(Configuration configuration, List<String> problems, List<String> remarks) {
        boolean isWanted = hasBadPath || configuration.differs(Settings.UNIXSOCKET);
        if (isWanted && !configuration.hasKnownPort()) {
            problems.addAll(mistakes);
        } else if (!mistakes.isEmpty()) {
            mistakes.forEach(mistake -> remarks.add(mistake + "; the server starts without a Unix socket"));
            configuration.start(Settings.UNIXSOCKET.name(), "");
        }
        if (!configuration.isSocketOnly()) {
            return;
        }
        String closed = "'port 0' with 'unixsocket' opens no TCP port";
        if (configuration.differs(Settings.SENTINEL_PORT)) {
            problems.add(closed + " that 'sentinel-port' could name to clients");
        }
        if (!configuration.hasNodePort()
                && (configuration.differs(Settings.JOIN) || configuration.differs(Settings.BOOTSTRAP_EXPECT))) {
            problems.add(closed + ", and a member of a cluster needs one: give 'node-port'");
        }
    }
}
