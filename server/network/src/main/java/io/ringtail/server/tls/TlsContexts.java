package io.ringtail.server.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the settings and their files say at one time. Immutable. A connection keeps the context that it began with, and
 * the garbage collector frees a context after its last connection.
 *
 * <p>Nodes check that the other's certificate is of a trusted authority, and not its names, as in Redis.
 *
 * <p>BoringSSL is faster than the JDK, but Netty's build of it cannot check signatures of Ed25519, Ed448, P-521 or
 * RSA-PSS keys. The key of the other side is not known before the handshake, so BoringSSL serves only clients that are
 * not asked for a certificate.
 *
 * @param provider of {@code forClients}
 * @param skipped the files of {@code tls-ca-cert-dir} that are not trusted, each with the reason
 */
record TlsContexts(
        SslContext forClients,
        SslContext forNodes,
        SslContext toNodes,
        boolean prefersOwnCiphers,
        SslProvider provider,
        CertifiedKey own,
        List<String> skipped) {

    /** @throws IOException naming the setting or the file that is wrong */
    static TlsContexts read(Configuration settings) throws IOException {
        CertifiedKey own = key(settings, Settings.TLS_CERT_FILE, Settings.TLS_KEY_FILE, Settings.TLS_KEY_FILE_PASS);
        CertifiedKey asClient = settings.differs(Settings.TLS_CLIENT_CERT_FILE)
                ? key(settings, Settings.TLS_CLIENT_CERT_FILE, Settings.TLS_CLIENT_KEY_FILE,
                        Settings.TLS_CLIENT_KEY_FILE_PASS)
                : own;
        ClientAuth ofClients = switch (settings.text(Settings.TLS_AUTH_CLIENTS)) {
            case "no" -> ClientAuth.NONE;
            case "optional" -> ClientAuth.OPTIONAL;
            default -> ClientAuth.REQUIRE;
        };
        List<Path> places = Tls.authorityPlaces(settings);
        if (places.isEmpty() && (ofClients != ClientAuth.NONE || Tls.isBetweenNodes(settings))) {
            throw new IOException("tls-auth-clients and tls-cluster need tls-ca-cert-file or tls-ca-cert-dir");
        }
        // Never the authorities of the system, which would be the default.
        Authorities trusted = places.isEmpty() ? new Authorities(own.chain(), List.of()) : Authorities.read(places);
        TrustCheck check = TrustCheck.of(trusted.certificates());
        try {
            List<String> protocols = Ciphers.protocols(settings.text(Settings.TLS_PROTOCOLS));
            List<String> suites = new ArrayList<>(Ciphers.ofTls13(settings.text(Settings.TLS_CIPHERSUITES)));
            suites.addAll(Ciphers.ofTls12(settings.text(Settings.TLS_CIPHERS)));
            // BoringSSL cannot leave out a suite of TLS 1.3.
            boolean isNative = ofClients == ClientAuth.NONE && suites.containsAll(Ciphers.OF_TLS_13)
                    && List.of("RSA", "EC").contains(own.chain().getFirst().getPublicKey().getAlgorithm())
                    && OpenSsl.isAvailable();
            SslContextBuilder forClients = isNative
                    ? SslContextBuilder.forServer(own.key(), own.chain()).sslProvider(SslProvider.OPENSSL)
                    : SslContextBuilder.forServer(own).sslProvider(SslProvider.JDK).clientAuth(ofClients);
            SslContextBuilder forNodes =
                    SslContextBuilder.forServer(own).sslProvider(SslProvider.JDK).clientAuth(ClientAuth.REQUIRE);
            SslContextBuilder toNodes = SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                    .keyManager(asClient)
                    .endpointIdentificationAlgorithm(null);
            Stream.of(forClients, forNodes, toNodes)
                    .forEach(builder -> builder.protocols(protocols).ciphers(suites).trustManager(check));
            return new TlsContexts(
                    forClients.build(),
                    forNodes.build(),
                    toNodes.build(),
                    settings.isYes(Settings.TLS_PREFER_SERVER_CIPHERS),
                    isNative ? SslProvider.OPENSSL : SslProvider.JDK,
                    own,
                    trusted.skipped());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static CertifiedKey key(Configuration settings, Setting chainFile, Setting keyFile, Setting password)
            throws IOException {
        if (!settings.differs(chainFile) || !settings.differs(keyFile)) {
            throw new IOException("TLS needs " + chainFile.name() + " and " + keyFile.name());
        }
        return CertifiedKey.read(
                settings.path(chainFile), settings.path(keyFile), settings.text(password), password.name());
    }
}
