package io.ringtail.server.remote;

import org.jspecify.annotations.Nullable;

/**
 * Where a server is, and how to be let in. Immutable.
 *
 * @param timeoutMillis for connecting, and for each read and write
 */
public record Endpoint(
        String host,
        int port,
        @Nullable String user,
        @Nullable String password,
        @Nullable ClientTls tls,
        int timeoutMillis) {

    public static final int USUAL_PORT = 6379;

    /** Another server with the same users and certificates. */
    public Endpoint at(String otherHost, int otherPort) {
        return new Endpoint(otherHost, otherPort, user, password, tls, timeoutMillis);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
