package io.ringtail.server.cli;

import io.ringtail.server.remote.ClientTls;
import io.ringtail.server.remote.Endpoint;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every tool that connects to a running server. They have the names that {@code redis-cli} has. */
final class ConnectionOptions {
    @Option(names = "--host", paramLabel = "HOST", description = "of any node; default: ${DEFAULT-VALUE}")
    String host = "127.0.0.1";

    @Option(names = {"-p", "--port"}, paramLabel = "PORT", description = "default: ${DEFAULT-VALUE}")
    int port = Endpoint.USUAL_PORT;

    @Option(names = {"-s", "--socket"}, paramLabel = "FILE", description = "a Unix socket, in place of host and port")
    @Nullable Path socket;

    @Option(names = "--user", paramLabel = "NAME", description = "to log in as")
    @Nullable String user;

    @Option(names = {"-a", "--pass", "--password"}, paramLabel = "TEXT", description = "default: REDISCLI_AUTH")
    @Nullable String password;

    @Option(names = "--tls", description = "connect with TLS; certificates, --sni and --insecure imply it")
    boolean tls;

    @Option(names = {"--cacert", "--cacertdir"}, paramLabel = "PATH", description = "the authorities to trust")
    @Nullable Path authorities;

    @Option(names = "--cert", paramLabel = "FILE", description = "the client's certificate")
    @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "its private key")
    @Nullable Path key;

    @Option(names = "--key-pass", paramLabel = "TEXT", description = "decrypts it; default: RINGTAIL_KEY_PASS")
    @Nullable String keyPassword;

    @Option(names = "--sni", paramLabel = "NAME", description = "in the server's certificate, if not its host")
    @Nullable String serverName;

    @Option(names = "--insecure", description = "take any certificate")
    boolean isInsecure;

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "for each reply; default: ${DEFAULT-VALUE}")
    int timeoutSeconds = 60;

    Endpoint endpoint() {
        ClientTls files = new ClientTls(
                Stream.ofNullable(authorities).toList(),
                certificate,
                key,
                keyPassword(key, keyPassword, "--key-pass", "RINGTAIL_KEY_PASS"),
                serverName,
                check(isInsecure));
        return new Endpoint(
                host,
                port,
                user,
                password == null ? System.getenv("REDISCLI_AUTH") : password,
                tls || !files.equals(ClientTls.USUAL) ? files : null,
                Math.clamp(1000L * timeoutSeconds, 1000, Integer.MAX_VALUE),
                socket);
    }

    /** @param given by the option; the variable of the environment counts without it */
    static ClientTls.KeyPassword keyPassword(
            @Nullable Path key, @Nullable String given, String option, String variable) {
        String text = given == null ? System.getenv().getOrDefault(variable, "") : given;
        return key == null ? ClientTls.KeyPassword.NONE : new ClientTls.KeyPassword(text, option + " or " + variable);
    }

    static ClientTls.Check check(boolean isInsecure) {
        return isInsecure ? ClientTls.Check.NOTHING : ClientTls.Check.AUTHORITY_AND_NAME;
    }
}
