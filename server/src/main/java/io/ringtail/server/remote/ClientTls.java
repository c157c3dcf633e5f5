package io.ringtail.server.remote;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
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
 * @param isInsecure whether any certificate is taken
 */
public record ClientTls(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable String serverName,
        boolean isInsecure) {

    public static final ClientTls USUAL = new ClientTls(null, null, null, null, false);

    Socket handshake(Socket plain, String host) throws IOException {
        SSLSocket secure = (SSLSocket) context().getSocketFactory()
                .createSocket(plain, serverName == null ? host : serverName, plain.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(isInsecure ? "" : "HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    private SSLContext context() throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        try {
            if (isInsecure) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            } else if (authorities != null) {
                builder.trustManager(authorities.toFile());
            }
            if (certificate != null && key != null) {
                builder.keyManager(certificate.toFile(), key.toFile());
            } else if (certificate != null || key != null) {
                throw new IOException("a certificate and its key have to be given together");
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        return ((JdkSslContext) builder.build()).context();
    }
}
