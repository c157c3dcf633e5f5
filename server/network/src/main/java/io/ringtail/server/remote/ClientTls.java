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
 * @param authorities the files and directories of those to trust; empty for those that Java trusts
 * @param certificate with {@code key}, for servers that ask for one
 * @param serverName that the server's certificate must have; null for the host that is connected to
 */
public record ClientTls(
        List<Path> authorities,
        @Nullable Path certificate,
        @Nullable Path key,
        KeyPassword keyPassword,
        @Nullable String serverName,
        Check check) {

    /** What has to be right in the server's certificate. */
    public enum Check { AUTHORITY_AND_NAME, AUTHORITY, NOTHING }

    /** @param source names the option or the setting that gives it */
    public record KeyPassword(String text, String source) {
        public static final KeyPassword NONE = new KeyPassword("", "");

        @Override
        public String toString() {
            return source;
        }
    }

    public static final ClientTls USUAL =
            new ClientTls(List.of(), null, null, KeyPassword.NONE, null, Check.AUTHORITY_AND_NAME);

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
                    TrustCheck.of(authorities.isEmpty() ? null : Authorities.read(authorities).certificates()));
        }
        if (certificate != null && key != null) {
            builder.keyManager(CertifiedKey.read(certificate, key, keyPassword.text(), keyPassword.source()));
        } else if (certificate != null || key != null) {
            throw new IOException("a certificate and its key have to be given together");
        }
        return ((JdkSslContext) builder.build()).context();
    }
}
