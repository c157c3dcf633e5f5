package io.ringtail.server.remote;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.ringtail.server.tls.Authorities;
import io.ringtail.server.tls.CertifiedKey;
import io.ringtail.server.tls.TrustCheck;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of TLS, from PEM files. Immutable.
 *
 * @param authorities whom to trust; null for those that Java trusts
 * @param certificate with {@code key}, for servers that ask for one
 * @param serverName that the server's certificate must have; null for the host that is connected to
 */
public record ClientTls(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key,
        String keyPassword,
        @Nullable String serverName,
        Check check) {

    /** What has to be right in the server's certificate. */
    public enum Check { AUTHORITY_AND_NAME, AUTHORITY, NOTHING }

    public static final ClientTls USUAL = new ClientTls(null, null, null, "", null, Check.AUTHORITY_AND_NAME);

    Socket handshake(Socket plain, String host) throws IOException {
        SSLSocket secure = (SSLSocket) context().getSocketFactory()
                .createSocket(plain, serverName == null ? host : serverName, plain.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(check == Check.AUTHORITY_AND_NAME ? "HTTPS" : "");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    private SSLContext context() throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (check == Check.NOTHING) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else {
            builder.trustManager(
                    TrustCheck.of(authorities == null ? null : Authorities.read(List.of(authorities)).certificates()));
        }
        if (certificate != null && key != null) {
            builder.keyManager(CertifiedKey.read(certificate, key, keyPassword, "--key-pass"));
        } else if (certificate != null || key != null) {
            throw new IOException("a certificate and its key have to be given together");
        }
        return ((JdkSslContext) builder.build()).context();
    }
}
