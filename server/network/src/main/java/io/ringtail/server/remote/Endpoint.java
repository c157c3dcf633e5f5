package io.ringtail.server.remote;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where a server is, and how to be let in. Immutable.
 *
 * @param timeoutMillis for connecting, and for each read and write
 * @param socket the Unix socket to connect to, in place of host and port and without TLS; null for none
 */
public record Endpoint(
        String host,
        int port,
        @Nullable String user,
        @Nullable String password,
        @Nullable ClientTls tls,
        int timeoutMillis,
        @Nullable Path socket) {

    public static final int USUAL_PORT = 6379;

    /** A server that is reached by TCP. */
    public Endpoint(
            String host,
            int port,
            @Nullable String user,
            @Nullable String password,
            @Nullable ClientTls tls,
            int timeoutMillis) {
        this(host, port, user, password, tls, timeoutMillis, null);
    }

    /** Another server with the same users and certificates. */
    public Endpoint at(String otherHost, int otherPort) {
        return new Endpoint(otherHost, otherPort, user, password, tls, timeoutMillis);
    }

    /** Without the password. */
    @Override
    public String toString() {
        if (socket != null) {
            return socket.toString();
        }
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
