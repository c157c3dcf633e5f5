package io.ringtail.server.cli;

import io.ringtail.server.remote.ClientTls;
import io.ringtail.server.remote.Endpoint;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every tool that connects to a running server. They have the names that {@code redis-cli} has. */
final class ConnectionOptions {
    @Option(names = "--host", paramLabel = "HOST", description = "of any node; default: ${DEFAULT-VALUE}")
    String host = "127.0.0.1";

    @Option(names = {"-p", "--port"}, paramLabel = "PORT", description = "default: ${DEFAULT-VALUE}")
    int port = Endpoint.USUAL_PORT;

    @Option(names = "--user", paramLabel = "NAME", description = "to log in as")
    @Nullable String user;

    @Option(names = {"-a", "--pass", "--password"}, paramLabel = "TEXT", description = "default: REDISCLI_AUTH")
    @Nullable String password;

    @Option(names = "--tls", description = "connect with TLS; the next five options imply it")
    boolean tls;

    @Option(names = "--cacert", paramLabel = "FILE", description = "the authorities to trust")
    @Nullable Path authorities;

    @Option(names = "--cert", paramLabel = "FILE", description = "the client's certificate")
    @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "its private key")
    @Nullable Path key;

    @Option(names = "--sni", paramLabel = "NAME", description = "in the server's certificate, if not its host")
    @Nullable String serverName;

    @Option(names = "--insecure", description = "take any certificate")
    boolean isInsecure;

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "for each reply; default: ${DEFAULT-VALUE}")
    int timeoutSeconds = 60;

    Endpoint endpoint() {
        ClientTls files = new ClientTls(authorities, certificate, key, "", serverName, check(isInsecure));
        return new Endpoint(
                host,
                port,
                user,
                password == null ? System.getenv("REDISCLI_AUTH") : password,
                tls || !files.equals(ClientTls.USUAL) ? files : null,
                Math.clamp(1000L * timeoutSeconds, 1000, Integer.MAX_VALUE));
    }

    static ClientTls.Check check(boolean isInsecure) {
        return isInsecure ? ClientTls.Check.NOTHING : ClientTls.Check.AUTHORITY_AND_NAME;
    }
}
