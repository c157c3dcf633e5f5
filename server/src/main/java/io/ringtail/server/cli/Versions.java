package io.ringtail.server.cli;

import io.ringtail.server.Server;

/** Which Ringtail this is. */
final class Versions {
    private Versions() {}

    /** The version of this build. */
    static String ringtail() {
        String version = Server.class.getPackage().getImplementationVersion();
        return version == null ? "0.3.0-SNAPSHOT" : version;
    }
}
